package io.raftkit.server;

import io.raftkit.client.AcceptedTokens;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.server.routes.AccessTokens;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.JoinRules;
import io.raftkit.server.setup.PeerSecurity;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.server.setup.TokenFile;
import io.raftkit.spi.Admission;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.TlsOptions;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Who may connect to a server, join its cluster and send it requests. The constructor refuses unsafe settings. */
final class Security {
    private final RaftServerBuilder settings;
    private final Refusals refusals;
    private final PeerSecurity peers;
    private final @Nullable TokenFile admin;
    private final @Nullable TokenFile client;
    private final @Nullable TokenFile join;

    Security(RaftServerBuilder settings, ServerPlan plan, Refusals refusals) {
        this.settings = settings;
        this.refusals = refusals;
        this.peers = new PeerSecurity(settings.isInMemory ? null : tls(settings), settings.isPlainText);
        this.admin = read("--admin-token-file", settings.adminTokenFile);
        this.client = read("--client-token-file", settings.clientTokenFile);
        this.join = read("--join-token-file", settings.joinTokenFile);
        if (peers.tls() != null && peers.plainText()) {
            throw new BadInputException("node " + plan.self().id() + " has both TLS and --plain-text: choose one");
        }
        requireConsistent(plan.self());
        if (settings.transport == null && !settings.isInMemory) {
            peers.requireAllowed(plan);
        }
        if (settings.transport == null && !settings.isInMemory && settings.listen != null) {
            peers.requireAllowed(plan.self().id(), settings.listen);
        }
        HostPort clients = plan.self().clients();
        if (clients != null) {
            peers.requireAllowed(plan.self().id(), clients);
        }
        HostPort http = plan.self().http();
        if (http != null && !peers.plainText()) {
            accessAt(http).requireAllowed(plan.self().id());
        }
    }

    private void requireConsistent(ClusterNode self) {
        if (settings.openJoin && (join != null || settings.isAnnouncedOnly)) {
            throw new BadInputException("node " + self.id() + " has both --open-join and "
                    + (join == null ? "--announced-only" : "--join-token-file") + ": choose one");
        }
        HostPort http = self.http();
        boolean isLocalNode = settings.groups == null && http != null && Addresses.isLoopback(http);
        if (settings.openAdmin && (admin != null || !isLocalNode)) {
            throw new BadInputException("node " + self.id() + " cannot have --open-admin, which is for a server with"
                    + " HTTP on loopback, without groups and without --admin-token-file");
        }
    }

    private static @Nullable TlsOptions tls(RaftServerBuilder settings) {
        TlsOptions named = settings.tlsFiles.options();
        return named == null ? settings.tls : named;
    }

    private static @Nullable TokenFile read(String flag, @Nullable Path file) {
        return file == null ? null : new TokenFile(flag, file);
    }

    /** Reads the token files every second, so that no event loop waits for a disk. */
    void reloadOn(ScheduledExecutorService timer) {
        Stream.of(admin, client, join).filter(Objects::nonNull).forEach(file -> {
            var unused = timer.scheduleWithFixedDelay(file::reload, 1, 1, TimeUnit.SECONDS);
        });
    }

    PeerSecurity peers() {
        return peers;
    }

    /** The rules for HTTP at this address. */
    AccessTokens accessAt(HostPort http) {
        AccessTokens rules = new AccessTokens(admin, client, http, settings.isHttpOpen, refusals::worded);
        if (settings.groups != null) {
            return rules.ofHost();
        }
        return settings.openAdmin ? rules.withOpenAdministration() : rules;
    }

    /** The options of the client port. With any token for requests, every client needs one. */
    ClientPortOptions clientOptions() {
        ClientPortOptions options = ClientPortOptions.DEFAULTS;
        TlsOptions tls = peers.tls();
        if (tls != null) {
            options = options.tls(tls);
        } else if (peers.plainText()) {
            options = options.plainText();
        }
        return settings.clientOptions.apply(admin == null && client == null ? options : options.tokens(this::accepted));
    }

    private AcceptedTokens accepted() {
        Set<String> toAdminister = new HashSet<>(tokens(admin));
        Set<String> toWrite = new HashSet<>(tokens(client));
        toWrite.removeAll(toAdminister);
        return new AcceptedTokens(Set.of(), toWrite, toAdminister);
    }

    private static List<String> tokens(@Nullable TokenFile file) {
        return file == null ? List.of() : file.tokens();
    }

    /** The rules for nodes that ask to join, with the tokens of the moment. */
    Admission admission(Predicate<NodeId> isRemoved) {
        return new Admission() {
            @Override
            public Optional<String> objection(Member applicant, Bytes proof) {
                return rules().objection(applicant, proof).map(refusals::worded);
            }

            @Override
            public Optional<String> objectionToReturn(Member applicant, Bytes proof) {
                return rules().objectionToReturn(applicant, proof).map(refusals::worded);
            }

            @Override
            public Bytes proof(Member self) {
                return rules().proof(self);
            }

            private Admission rules() {
                return joinRules().admission(isRemoved);
            }
        };
    }

    private JoinRules joinRules() {
        List<byte[]> digests = Stream.concat(tokens(join).stream(), tokens(admin).stream())
                .map(TokenFile::digest)
                .toList();
        if (settings.openJoin) { // the tokens still prove this node to members that ask for one
            return new JoinRules(digests, false, false, true);
        }
        boolean hasTokens = !digests.isEmpty() || client != null;
        boolean isOpen = !hasTokens && peers.tls() == null && !settings.isAnnouncedOnly;
        return new JoinRules(digests, hasTokens, settings.isAnnouncedOnly, isOpen);
    }
}
