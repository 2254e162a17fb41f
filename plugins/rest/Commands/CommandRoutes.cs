using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>Serves every module command. The command's prefix is the path, and its arguments are the query or the body.</summary>
internal static class CommandRoutes
{
    public const string Root = RouteScope.Root + "/command";

    private const int StaleErrno = -116;
    private const int MaxAttempts = 3;

    public static IEnumerable<RestRoute> Of(CommandCatalog catalog, ModuleHost host)
    {
        yield return new RestRoute(
            "GET", Root, "List the commands of the manager and its modules, or run the read-only one given by ?prefix=", async context =>
        {
            if (context.Request.Query["prefix"].ToString() is { Length: > 0 } prefix)
            {
                await RunAsync(catalog, host, context, prefix);
                return;
            }

            var commands = await catalog.ListAsync(context.RequestAborted);
            await Responses.WriteAsync(context, new JsonArray([.. commands.Select(ToJson)]));
        })
        {
            Query = new Dictionary<string, string> { ["prefix"] = "command to run; pass its arguments as further parameters" },
        };
        yield return new RestRoute("POST", Root, "Run the manager or module command named by 'prefix'", async context =>
            await RunAsync(catalog, host, context, context.Request.Query["prefix"].ToString()))
        {
            Body = Schemas.Object([], ("prefix", "string", "the command without arguments")),
        };
        foreach (var method in (string[])["GET", "POST"])
        {
            yield return new RestRoute(
                method, Root + "/{**words}",
                method == "GET" ? "Run a read-only command" : "Run a command; the body holds its arguments",
                async context =>
                    await RunAsync(catalog, host, context, ((string)context.GetRouteValue("words")!).Trim('/').Replace('/', ' ')));
        }
    }

    public static JsonObject ToJson(CommandDescription command) => new()
    {
        ["prefix"] = command.Prefix,
        ["path"] = $"{Root}/{command.Prefix.Replace(' ', '/')}",
        ["help"] = command.Help,
        ["perm"] = command.Permission,
        ["needs_full_key"] = !ReadOnlyAccess.Allows(command),
        ["arguments"] = new JsonArray([.. command.Arguments.Select(static argument => argument.ToJson())]),
    };

    private static Task RunAsync(CommandCatalog catalog, ModuleHost host, HttpContext context, string prefix) =>
        RunAsync(host, context, prefix, async words => (catalog, await catalog.FindAsync(words, context.RequestAborted)));

    /// <param name="find">The catalog that lists a command, and its declaration.</param>
    public static async Task RunAsync(
        ModuleHost host, HttpContext context, string prefix, Func<string, Task<(CommandCatalog, CommandDescription)>> find)
    {
        var map = HttpMethods.IsPost(context.Request.Method) ? await RequestBody.ReadObjectAsync(context) : [];
        prefix = prefix.Length > 0 ? prefix : map.Text("prefix") ?? throw ProblemException.BadRequest(
            "no command given; send {\"prefix\": \"fs status\"}, or POST /api/v2/command/fs/status");
        var audit = new AuditLog(host);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var (catalog, command) = await find(prefix);
            JsonObject request;
            try
            {
                request = Admit(context, command, map.DeepClone().AsObject());
            }
            catch (ProblemException) when (attempt == 0 && command.HasManifest)
            {
                context.Response.Headers.Allow = default;
                await catalog.ListAsync(context.RequestAborted); // An upgrade may have relaxed the declaration.
                continue;
            }

            // The declared permission is not enough to decide this, because some of Ceph's read commands make changes.
            var audited = ReadOnlyAccess.Allows(command)
                ? null
                : await audit.RecordAsync(context, await DescribeAsync(catalog, command, request, context.RequestAborted));
            var input = request.Text("inbuf") ?? "";
            request.Remove("inbuf");

            // The manager finishes a command whose client has left, and the audit log needs its result.
            var reply = audited is null
                ? await host.SendCommandAsync(catalog.Target, request, context.RequestAborted, input)
                : await audited.WatchAsync(async () => await host.SendCommandAsync(catalog.Target, request, CancellationToken.None, input));
            var isStale = reply.Code == StaleErrno && command.Tag is { } tag && reply.Status.Contains(tag, StringComparison.Ordinal);
            if (!isStale)
            {
                await WriteAsync(context, prefix, reply);
                return;
            }

            await catalog.ListAsync(context.RequestAborted);
        }

        throw new ProblemException(StatusCodes.Status503ServiceUnavailable, $"the module of '{prefix}' is being reloaded; try again");
    }

    /// <summary>The command for the audit log, with the declared arguments that were given.</summary>
    private static async Task<string> DescribeAsync(
        CommandCatalog catalog, CommandDescription command, JsonObject request, CancellationToken cancellationToken)
    {
        var names = command.Arguments.Select(static argument => argument.Name).ToList();

        // An upgrade of the module may have made an argument secret since its commands were listed.
        var current = command.HasManifest && names.Exists(request.ContainsKey)
            ? (await catalog.ListAsync(cancellationToken)).FirstOrDefault(listed => listed.Prefix == command.Prefix)
            : command;

        // These commands change maps that every client can read, and the monitors log them whole.
        var isPublic = catalog.Target == CephTarget.Mon && command.Service is "osd" or "fs" or "mds";
        return AuditLog.Describe(request, names, name =>
            current?.Arguments.FirstOrDefault(argument => argument.Name == name) is { IsSecret: false } argument
            && (argument.Type is "CephChoices" or "CephPoolname" || SecretClassifier.IsHarmless(command.Prefix, name, request[name])
                || (isPublic && SecretClassifier.IsPlain($"{request[name]}"))));
    }

    /// <summary>Checks the request against the description, and completes the command to send.</summary>
    private static JsonObject Admit(HttpContext context, CommandDescription command, JsonObject map)
    {
        var prefix = command.Prefix;
        if (!HttpMethods.IsPost(context.Request.Method) && !command.IsReadOnly)
        {
            context.Response.Headers.Allow = "POST";
            throw new ProblemException(StatusCodes.Status405MethodNotAllowed, $"'{prefix}' is not read-only; use POST");
        }

        if (!ReadOnlyAccess.Allows(command))
        {
            Caller.Of(context).RequireFullKey($"'{prefix}'");
        }

        AddQuery(map, command, context.Request.Query);
        foreach (var argument in command.Arguments)
        {
            // Form encoders put every value in a list. The host validates the rest.
            if (!argument.IsList && map[argument.Name] is JsonArray and [{ } only])
            {
                map[argument.Name] = only.DeepClone();
            }
        }

        map["prefix"] = prefix;
        map["format"] ??= "json";
        Caller.Of(context).Sign(map);
        if (command.Tag is not null)
        {
            map[CommandDescription.TagMember] = command.Tag;
        }

        return map;
    }

    private static async Task WriteAsync(HttpContext context, string prefix, CommandReply reply)
    {
        if (!reply.IsSuccess)
        {
            var detail = reply.Status.Length > 0 ? reply.Status : $"'{prefix}' failed";
            throw new ProblemException(HttpStatus.OfReply(reply), detail, reply.Code) { Stdout = reply.Output };
        }

        await CommandReplyWriter.WriteAsync(context, reply);
    }

    /// <summary>Query parameters are text; the host converts them by the command's declaration.</summary>
    private static void AddQuery(JsonObject map, CommandDescription command, IQueryCollection query)
    {
        foreach (var (name, values) in query)
        {
            if (name == "prefix")
            {
                continue;
            }

            var argument = command.Arguments.FirstOrDefault(argument => argument.Name == name);
            if (argument is { IsSecret: true })
            {
                throw ProblemException.BadRequest($"'{name}' is secret, and proxies log URLs; send it in the JSON body of a POST request");
            }

            map[name] = argument?.IsList == true
                ? new JsonArray([.. values.Select(static value => (JsonNode?)value)])
                : values.ToString();
        }
    }
}
