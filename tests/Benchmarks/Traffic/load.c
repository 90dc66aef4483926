// Sends traffic between network namespaces. One thread is both client and server: veth delivers a packet within the call that sends
// it, so the time of a round is the work of the whole path. The contenders take turns, and each round prints a line with their
// nanoseconds for one operation. A lost packet is an error.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <netdb.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { FIXED_ARGUMENTS = 7, MOST_CONTENDERS = 16 };

struct contender { int space, client, server; double time; };

static struct addrinfo *source, *target, *bound;
static char payload[18]; // fills the shortest Ethernet frame

#define MUST(call) ({ int result = (call); if (result < 0) err(1, "%s", #call); result; })

static struct addrinfo *parse(const char *address, const char *port)
{
    struct addrinfo *found, hints = { .ai_flags = AI_NUMERICHOST };
    if (getaddrinfo(address, port, &hints, &found))
        errx(2, "%s is not an address", address);
    return found;
}

static int enter(const char *name)
{
    char path[256];
    snprintf(path, sizeof path, "/run/netns/%s", name);
    int space = MUST(open(path, O_RDONLY));
    MUST(setns(space, CLONE_NEWNET));
    return space;
}

static int open_socket(int type, const struct addrinfo *address)
{
    struct timeval patience = { .tv_sec = 10 };
    int opened = MUST(socket(address->ai_family, type, 0));
    MUST(setsockopt(opened, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience));
    MUST(bind(opened, address->ai_addr, address->ai_addrlen));
    return opened;
}

static int open_client(int type)
{
    int client = open_socket(type, source);
    MUST(connect(client, target->ai_addr, target->ai_addrlen));
    return client;
}

static void pass(int from, int to)
{
    MUST(send(from, payload, sizeof payload, 0));
    MUST(recv(to, payload, sizeof payload, 0));
}

static void datagram(const struct contender *c) { pass(c->client, c->server); }

static void echo(const struct contender *c)
{
    struct sockaddr_storage peer;
    socklen_t length = sizeof peer;
    MUST(send(c->client, payload, sizeof payload, 0));
    MUST(recvfrom(c->server, payload, sizeof payload, 0, (struct sockaddr *)&peer, &length));
    MUST(sendto(c->server, payload, sizeof payload, 0, (struct sockaddr *)&peer, length));
    MUST(recv(c->client, payload, sizeof payload, 0));
}

// The client closes first, so its port stays taken and IPVS never sees one again.
static void connection(const struct contender *c)
{
    int client = open_client(SOCK_STREAM), server = MUST(accept(c->server, NULL, NULL));
    pass(client, server);
    pass(server, client);
    close(client);
    close(server);
}

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1e9 + time.tv_nsec;
}

int main(int argc, char **argv)
{
    struct contender all[MOST_CONTENDERS];
    int contenders = (argc - FIXED_ARGUMENTS) / 2;
    if (contenders < 1 || contenders > MOST_CONTENDERS)
        errx(2, "usage: load datagram|echo|connection ROUNDS COUNT SOURCE TARGET BOUND (CLIENT-NAMESPACE SERVER-NAMESPACE)...");
    void (*operate)(const struct contender *) = !strcmp(argv[1], "connection") ? connection : !strcmp(argv[1], "echo") ? echo : datagram;
    int rounds = atoi(argv[2]), count = atoi(argv[3]), type = operate == connection ? SOCK_STREAM : SOCK_DGRAM;
    source = parse(argv[4], "0");
    target = parse(argv[5], "9000");
    bound = parse(argv[6], "9000");
    for (int i = 0; i < contenders; i++) {
        enter(argv[FIXED_ARGUMENTS + 2 * i + 1]);
        all[i].server = open_socket(type, bound);
        all[i].space = enter(argv[FIXED_ARGUMENTS + 2 * i]);
        if (type == SOCK_STREAM)
            MUST(listen(all[i].server, 16));
        else
            all[i].client = open_client(type);
        operate(&all[i]); // resolves the neighbours
    }

    for (int round = 0; round < rounds; round++) {
        for (int turn = 0; turn < contenders; turn++) {
            struct contender *c = &all[(round + turn) % contenders];
            MUST(setns(c->space, CLONE_NEWNET));
            double began = now();
            for (int i = 0; i < count; i++)
                operate(c);
            c->time = (now() - began) / count;
        }
        for (int i = 0; i < contenders; i++)
            printf("%.1f%c", all[i].time, i + 1 < contenders ? ' ' : '\n');
    }
}
