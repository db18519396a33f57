package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.client.admin.VersionChanges;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code POST /members/version/{number}/confirm}, which lets an application version that waits for confirmation become
 * active. The path is below {@code /members}, because a new top-level path could clash with an application's.
 *
 * @param next answers all other paths
 */
record VersionRoute(VersionChanges versions, RequestHandler next) implements RequestHandler {
    private static final Pattern PATH = Pattern.compile("/members/version/([^/=]+)/confirm");

    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        Matcher path = PATH.matcher(request.rawPath());
        if (!path.matches()) {
            return next.route(request);
        }
        if (!request.method().equals("POST")) {
            return completedFuture(HttpResponse.methodNotAllowed(request, "POST"));
        }
        String outcome = path.group(1).startsWith(VersionChanges.DRY_RUN) ? " can be confirmed\n" : " is in force\n";
        return CodedResponses.answered(() -> versions.confirm(path.group(1))
                .thenApply(version -> HttpResponse.text("application version " + version + outcome)));
    }
}
