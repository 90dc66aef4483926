/*
 * Linked into the NativeAOT agent: passes a call of a Pacemaker tool to the daemon before the .NET runtime starts.
 *
 * The runtime first unpacks megabytes of type tables, which takes over ten times as long as the call, and an OCF agent makes dozens of
 * calls in one failover. Agent/Host/Resources/Attributes/ToolProgram.cs does the same in the other builds, and here explains a failure to connect.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { NO_QUORUM = 102 };

static int connect_to_session(void)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const char *path = getenv("CLUSTERPORTAL_TOOL_SOCKET");

    if (!path || !*path || strlen(path) >= sizeof address.sun_path)
        return -1;
    strcpy(address.sun_path, path);
    int session = socket(AF_UNIX, SOCK_STREAM, 0);
    if (session < 0 || connect(session, (struct sockaddr *)&address, sizeof address) == 0)
        return session;
    close(session);
    return -1;
}

/* In one piece, so that a caller that is killed meanwhile leaves no shorter call with another meaning. */
static int send_call(int session, char **words)
{
    size_t size = 0;
    for (char **word = words; *word; word++)
        size += strlen(*word) + 1;
    char *call = malloc(size), *end = call;
    if (!call)
        return 0;
    for (char **word = words; *word; word++)
        end = stpcpy(end, *word) + 1;
    return send(session, call, size - 1, MSG_NOSIGNAL) == (ssize_t)size - 1 && shutdown(session, SHUT_WR) == 0;
}

/* The answer is an exit code below 128, the output, a NUL and the error. Returns the code, or -1 if the answer is incomplete. */
static int print_answer(int session, const char *tool)
{
    char *output = NULL, *error = NULL;
    size_t output_room = 0, error_room = 0;
    FILE *answer = fdopen(session, "r");
    int code = answer ? fgetc(answer) : EOF;
    ssize_t length = code == EOF ? 0 : getdelim(&output, &output_room, 0, answer);

    if (length <= 0 || output[length - 1] != 0)
        return -1;
    length = getdelim(&error, &error_room, 0, answer);
    if (!feof(answer)) /* it broke off, or has a second NUL */
        return -1;
    fclose(answer);
    if (fputs(output, stdout) == EOF || fflush(stdout) == EOF)
        return -1;
    if (length > 0)
        fprintf(stderr, "%s: %s\n", tool, error);
    return code;
}

/* glibc passes the arguments of main to constructors. */
__attribute__((constructor)) static void call_tool(int count, char **arguments)
{
    int session = count >= 3 && strcmp(arguments[1], "pacemaker-tool") == 0 ? connect_to_session() : -1;
    if (session < 0)
        return;
    int code = send_call(session, arguments + 2) ? print_answer(session, arguments[2]) : -1;
    if (code < 0)
        fprintf(stderr, "%s: clusterportal-agent answers only while it runs an action of the resource: it closed the connection\n",
            arguments[2]);
    _exit(code < 0 ? NO_QUORUM : code);
}
