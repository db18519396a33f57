package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.structure.Boundaries;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the jars with those of each release by the rules of the language, of which the listing knows only two. */
@Tag("releases")
class ReleasedApiIT {
    @Test
    void programsOfTheLastReleaseStillLinkAndCompile() throws java.io.IOException {
        Release release = Release.last();
        Options options = Options.newDefault();
        options.setIgnoreMissingClasses(true); // those of libraries
        options.setOutputOnlyModifications(true);
        List<JApiClass> api = new ArrayList<>();
        for (String module : release.build().modules()) {
            api.addAll(new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                    .compare(archive(release.build(), module), archive(Build.CURRENT, module)));
        }
        api.removeIf(type -> type.getOldClass().isEmpty() || !Boundaries.isApi(type.getFullyQualifiedName()));
        assertThat(api.size()).as("compared types").isGreaterThan(100);

        new OutputFilter(options).filter(api); // drops the members that users cannot call
        api.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());

        assertThat(api.stream().map(JApiClass::getFullyQualifiedName).toList())
                .as(() -> new StdoutOutputGenerator(options, api).generate())
                .isEmpty();
    }

    private static JApiCmpArchive archive(Build build, String module) {
        return new JApiCmpArchive(build.jar(module).toFile(), build.version());
    }
}
