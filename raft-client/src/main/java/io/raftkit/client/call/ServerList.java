package io.raftkit.client.call;

import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * The addresses that a client knows: the listed (configured) ones, which are never dropped, followed by those learned
 * from the cluster. Thread-safe, but only {@link #expect} changes it outside the event loop.
 */
public final class ServerList {
    private final AddressBook addresses;
    private final BiFunction<Endpoint, Boolean, GroupAttachment> create;
    private volatile List<GroupAttachment> all;
    private volatile List<GroupAttachment> members;
    private long configurationIndex;

    /** {@code create} takes an address, and whether the client was configured with that address. */
    ServerList(AddressBook addresses, BiFunction<Endpoint, Boolean, GroupAttachment> create) {
        this.addresses = addresses;
        this.create = create;
        this.all = addresses.listed().stream()
                .map(each -> create.apply(each, true))
                .toList();
        this.members = all;
        replaceUnnamed();
    }

    /** Replaces each address without a node id, such as that of a load balancer, by the servers found behind it. */
    synchronized void replaceUnnamed() {
        List<Endpoint> found = addresses.balancer().found();
        List<GroupAttachment> next = new ArrayList<>(all);
        if (!found.isEmpty() && next.removeIf(each -> Balancer.isAny(each.server()))) {
            addMissing(found, next);
            all = List.copyOf(next);
            members = configurationIndex == 0 ? all : members;
        }
    }

    /**
     * Assumes that the server with this id is behind the load balancer, and adds it to the list. Does nothing if there
     * is no load balancer, or the members are already known.
     */
    synchronized void expect(NodeId id) {
        if (isBalanced() && configurationIndex == 0) {
            add(List.of(addresses.balancer().endpoint(id)));
        }
    }

    boolean isBalanced() {
        return addresses.balancer().exists();
    }

    /** The endpoints of the given servers, except for addresses whose node id is not known. */
    public static List<Endpoint> named(List<GroupAttachment> servers) {
        return servers.stream()
                .map(GroupAttachment::server)
                .filter(each -> !Balancer.isAny(each))
                .toList();
    }

    public List<GroupAttachment> all() {
        return all;
    }

    /** The servers that are not known to have left the cluster; never empty. */
    public List<GroupAttachment> members() {
        return members;
    }

    /**
     * The server with this id, at an address that has not failed if there is one.
     *
     * @throws IllegalArgumentException if the client does not know it
     */
    GroupAttachment get(NodeId id) {
        return all.stream()
                .filter(each -> each.server().id().equals(id))
                .min(Comparator.comparing(GroupAttachment::hasFailed))
                .orElseThrow(() -> new IllegalArgumentException("this client was not told the address of " + id
                        + ", only those of "
                        + all.stream().map(GroupAttachment::server).toList()));
    }

    /** A message that names the servers that have recently failed or are not usable yet, each with the reason. */
    String problems() {
        return all.stream().flatMap(each -> each.problem().stream()).collect(Collectors.joining("; "));
    }

    /**
     * Adds the addresses of new members and of those that have moved, and forgets learned ones that are out of date.
     *
     * @param source the server that has sent the directory, as the client has dialled it
     * @param isOnThisHost whether that server is on the client's machine, so that its loopback addresses are usable
     */
    void learn(MemberPorts directory, Endpoint source, boolean isOnThisHost) {
        if (directory.configurationIndex() >= configurationIndex) {
            update(directory, addresses.unlisted(directory, source, isOnThisHost))
                    .forEach(each -> each.close("it has left the cluster or changed its address"));
        }
    }

    /** Returns the servers that were removed. */
    private synchronized List<GroupAttachment> update(MemberPorts directory, List<Endpoint> unlisted) {
        configurationIndex = directory.configurationIndex();
        List<GroupAttachment> before = all;
        List<GroupAttachment> next = new ArrayList<>(before);
        next.removeIf(
                each -> !each.isListed() && !unlisted.contains(each.server()) && isOutdated(each.server(), directory));
        addMissing(unlisted, next);
        all = List.copyOf(next);
        next.removeIf(each -> !directory.members().contains(each.server().id()));
        members = next.isEmpty() ? all : List.copyOf(next);
        return before.stream().filter(each -> !all.contains(each)).toList();
    }

    /** Adds all hosts that the client has heard of, until it learns the members again. Returns the new ones. */
    public List<GroupAttachment> addHosts() {
        addresses.balancer().explore();
        return add(addresses.learned());
    }

    private synchronized List<GroupAttachment> add(List<Endpoint> servers) {
        List<GroupAttachment> next = new ArrayList<>(all);
        addMissing(servers, next);
        List<GroupAttachment> added = next.subList(all.size(), next.size());
        all = List.copyOf(next);
        return added;
    }

    /** Whether {@link #addHosts} would add none. */
    boolean hasAllHosts() {
        return addresses.learned().stream()
                .allMatch(host -> all.stream().anyMatch(each -> AddressBook.isSame(each.server(), host)));
    }

    private void addMissing(List<Endpoint> named, List<GroupAttachment> target) {
        for (Endpoint address : named) {
            if (target.stream().noneMatch(each -> AddressBook.isSame(each.server(), address))) {
                target.add(create.apply(address, false));
            }
        }
    }

    private static boolean isOutdated(Endpoint learned, MemberPorts directory) {
        return !directory.members().contains(learned.id())
                || directory.addresses().stream()
                        .anyMatch(each -> each.id().equals(learned.id()) && !each.equals(learned));
    }
}
