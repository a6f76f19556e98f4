package io.ringrift.agent.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A network for each agent, joined by routes in the network that this process runs in, where a packet filter cuts them off from each other.
 * Needs root, and a network of its own for this process: start it by {@code unshare --net}.
 */
public final class Namespaces implements AutoCloseable {
    private final List<Process> holders = new ArrayList<>();

    /** The addresses that a network has; there is no other family in it but on loopback. */
    public enum Family {
        IPV4("10.77.%d.%d", "24", "net/ipv4/ip_forward"),
        IPV6("fd00:77:1%d::%d", "64", "net/ipv6/conf/all/forwarding");

        private final String address;
        private final String prefix;
        private final String forwarding;

        Family(String address, String prefix, String forwarding) {
            this.address = address;
            this.prefix = prefix;
            this.forwarding = forwarding;
        }

        /** Of the agent in network {@code i}. */
        public String host(int i) {
            return address.formatted(i, 2);
        }

        private String router(int i) {
            return address.formatted(i, 1);
        }

        /** Without a look for duplicates, during which an IPv6 address cannot be used. */
        private void assign(List<String> within, String address, String link) {
            List<String> command = new ArrayList<>(within);
            command.addAll(List.of("ip", "addr", "add", address + "/" + prefix, "dev", link));
            if (this == IPV6) {
                command.add("nodad");
            }
            run(command.toArray(String[]::new));
        }
    }

    /** Makes {@code count} networks; each lives as long as a process that does nothing in it. */
    Namespaces(int count) {
        this(count, Family.IPV4);
    }

    public Namespaces(int count, Family family) {
        run("ip", "link", "set", "lo", "up");
        run("sh", "-c", "echo 1 >/proc/sys/" + family.forwarding);
        run("nft", "add table ip cuts");
        run("nft", "add chain ip cuts forward { type filter hook forward priority 0; }");
        for (int i = 0; i < count; i++) {
            holders.add(hold());
            String pid = Long.toString(holders.get(i).pid());
            String link = "agent" + i;
            run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", pid);
            family.assign(List.of(), family.router(i), link);
            run("ip", "link", "set", link, "up");
            inside(i, "ip", "link", "set", "lo", "up");
            family.assign(within(i), family.host(i), "eth0");
            inside(i, "ip", "link", "set", "eth0", "up");
            inside(i, "ip", "route", "add", "default", "via", family.router(i));
        }
    }

    /** Runs a command in a network, to its end. */
    public void inside(int i, String... command) {
        List<String> entered = new ArrayList<>(within(i));
        entered.addAll(List.of(command));
        run(entered.toArray(String[]::new));
    }

    /** Says when the network is there: a process between fork and unshare still is in ours. */
    private static Process hold() {
        try {
            Process holder =
                    new ProcessBuilder("unshare", "--net", "sh", "-c", "echo ready; exec sleep infinity").start();
            if (holder.getInputStream().read() < 0) {
                throw new IllegalStateException("unshare --net does not work: this needs root");
            }
            return holder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String host(int i) {
        return Family.IPV4.host(i);
    }

    /** The command that runs another one in a network. */
    public List<String> within(int i) {
        return List.of("nsenter", "--target", Long.toString(holders.get(i).pid()), "--net", "--");
    }

    /** Nothing passes from one to the other any more; the way back is not concerned. */
    void cut(int from, int to) {
        run("nft", "add rule ip cuts forward ip saddr " + host(from) + " ip daddr " + host(to) + " drop");
    }

    /** Cuts one link in both directions. */
    void cutLink(int one, int other) {
        cut(one, other);
        cut(other, one);
    }

    /** Cuts a member off from all others in one step. */
    void isolate(int member) {
        String rule = "add rule ip cuts forward ip ";
        run("nft", rule + "saddr " + host(member) + " drop; " + rule + "daddr " + host(member) + " drop");
    }

    /** Drops this share of the packets that a member sends to the others, and of those that it receives from them. */
    void lose(int member, int percent) {
        for (String end : List.of("saddr", "daddr")) {
            run(
                    "nft",
                    "add rule ip cuts forward ip %s %s numgen random mod 100 < %d drop"
                            .formatted(end, host(member), percent));
        }
    }

    /** Everything passes again. */
    void heal() {
        run("nft", "flush chain ip cuts forward");
    }

    static void run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes());
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + said);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        holders.forEach(Process::destroyForcibly);
    }
}
