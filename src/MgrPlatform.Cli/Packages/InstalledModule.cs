using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary>What a cluster has under a module's name, and the keys that it trusts. Reading it needs only <c>mgr 'allow r'</c>.</summary>
/// <param name="Access">Null when the cluster has no such module.</param>
internal sealed record InstalledModule(ModuleAccess? Access, IReadOnlyList<(string Name, byte[] Key)> TrustedKeys)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <exception cref="CommandLineException">The cluster is unreachable, or a query fails.</exception>
    public static async Task<InstalledModule> ReadAsync(string module, string[] connection, CancellationToken cancellationToken)
    {
        JsonObject[] commands =
        [
            new() { ["prefix"] = "module trust ls", ["format"] = "json" },
            new() { ["prefix"] = "module info", ["module"] = module, ["format"] = "json" },
        ];
        var results = await ManagerQuery.SendAsync(connection, commands, Timeout, cancellationToken);

        // A ceph-mgr that has just started puts a warning before this text.
        if (results[0].Status.Contains(CephPhrases.NoHandler("module trust ls"), StringComparison.Ordinal))
        {
            throw new CommandLineException(
                "the cluster's manager is not mgrp; pass the --dir of a sidecar, or --offline to show only the package", ExitCode.Failure);
        }

        var keys = Parse("module trust ls", results[0]).EnumerateArray().Select(ReadKey).ToList();
        if (results[1].Code == -Errno.NotFound)
        {
            return new InstalledModule(Access: null, keys);
        }

        try
        {
            var access = ModuleAccess.FromInfo(new ModuleInfoReader(Parse("module info", results[1])))
                ?? throw new CommandLineException($"the manager cannot read its copy of {module}", ExitCode.Failure);
            return new InstalledModule(access, keys);
        }
        catch (JsonException error)
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }
    }

    private static JsonElement Parse(string command, CommandResult result)
    {
        try
        {
            return result.IsSuccess
                ? JsonElement.Parse(result.Output.Span)
                : throw new CommandLineException($"'{command}' failed: {result.Status}", ExitCode.Failure);
        }
        catch (JsonException)
        {
            throw new CommandLineException($"the output of '{command}' is not JSON", ExitCode.Failure);
        }
    }

    private static (string Name, byte[] Key) ReadKey(JsonElement entry) =>
        (entry.GetProperty("name").ToString(), entry.GetProperty("public_key").GetBytesFromBase64());
}
