/* Performs one operation on a target that the test has set up. The command fails if the operation does. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static FILE *host_in, *host_out;

static const char *member(json_t *object, const char *name) {
    return json_string_value(json_object_get(object, name));
}

static json_t *exchange(json_t *message) {
    json_object_set_new(message, "jsonrpc", json_string("2.0"));
    fprintf(host_out, "%s\n", json_dumps(message, JSON_COMPACT));
    fflush(host_out);
    return json_loadf(host_in, JSON_DISABLE_EOF_CHECK, NULL);
}

static int connect_unix(const char *path) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    strncpy(address.sun_path, path, sizeof address.sun_path - 1);
    return fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address) ? -1 : fd;
}

static int use_port(const char *operation, int port) {
    struct sockaddr_in loopback = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr ={htonl(INADDR_LOOPBACK)}};
    struct sockaddr *address = (struct sockaddr *)&loopback;
    int fd = socket(AF_INET, strcmp(operation, "udp") ? SOCK_STREAM : SOCK_DGRAM, 0);
    if (fd < 0)
        return -1;
    if (!strcmp(operation, "listen")) {
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)); /* The test holds the port without listening. */
        return bind(fd, address, sizeof loopback) || listen(fd, 1) ? -1 : close(fd);
    }
    if (!strcmp(operation, "connect"))
        return connect(fd, address, sizeof loopback);
    return sendto(fd, "x", 1, strcmp(operation, "fast_open") ? 0 : MSG_FASTOPEN, address, sizeof loopback);
}

static int run_child(const char *program, int is_killed) {
    int status, child = fork();
    if (child == 0)
        _exit(execl(program, program, "60", NULL));
    if (child < 0 || (is_killed && kill(child, SIGKILL)))
        return -1;
    waitpid(child, &status, 0);
    return is_killed || status == 0 ? 0 : -1;
}

static int read_option(const char *name) {
    json_t *response = exchange(json_pack("{si ss s{ss}}", "id", 2, "method", "get_ceph_option", "params", "name", name));
    while (json_object_get(response, "method")) /* A ping, which stays unanswered, or a notification. */
        response = json_loadf(host_in, JSON_DISABLE_EOF_CHECK, NULL);
    errno = EACCES;
    return json_object_get(response, "error") ? -1 : 0;
}

static int perform(const char *operation, const char *target) {
    struct stat status;
    if (!strcmp(operation, "read")) return open(target, O_RDONLY);
    if (!strcmp(operation, "write")) return open(target, O_WRONLY | O_CREAT, 0600);
    if (!strcmp(operation, "stat")) return stat(target, &status);
    if (!strcmp(operation, "chmod")) return chmod(target, 0600);
    if (!strcmp(operation, "unix")) return connect_unix(target);
    if (!strcmp(operation, "signal")) return kill(atoi(target), SIGCONT);
    if (!strcmp(operation, "signal_child")) return run_child("/bin/sleep", 1);
    if (!strcmp(operation, "program")) return run_child(target, 0);
    if (!strcmp(operation, "option")) return read_option(target);
    return use_port(operation, atoi(target));
}

static json_t *handle(const char *method, json_t *cmd) {
    if (!strcmp(method, "initialize"))
        return json_pack("{s[{ss ss ss}]}", "commands", "cmd",
            "probe name=operation,type=CephString name=target,type=CephString", "desc", "Perform an operation", "perm", "r");
    if (strcmp(method, "command"))
        return json_object();
    if (perform(member(cmd, "operation"), member(cmd, "target")) >= 0)
        return json_pack("{si ss ss}", "retval", 0, "stdout", "", "stderr", "");
    return json_pack("{si ss so}", "retval", -1, "stdout", "", "stderr", json_sprintf("%s: %m", member(cmd, "target")));
}

int main(void) {
    getpwuid(getuid()); /* The C library tries nscd's Unix socket first. */
    int host = connect_unix(getenv("MGRP_SOCKET"));
    if (host < 0)
        return perror("MGRP_SOCKET"), 1;
    host_in = fdopen(host, "r");
    host_out = fdopen(dup(host), "w");
    json_t *message = exchange(json_pack("{si ss s{ss s{si si}}}", "id", 1, "method", "hello", "params",
        "token", getenv("MGRP_TOKEN"), "protocol", "min", 1, "max", 1));
    while (message) {
        const char *method = member(message, "method");
        json_t *id = json_object_get(message, "id");
        if (method && !strcmp(method, "shutdown"))
            break;
        message = method && id
            ? exchange(json_pack("{sO so}", "id", id, "result", handle(method, json_object_get(json_object_get(message, "params"), "cmd"))))
            : json_loadf(host_in, JSON_DISABLE_EOF_CHECK, NULL);
    }
}
