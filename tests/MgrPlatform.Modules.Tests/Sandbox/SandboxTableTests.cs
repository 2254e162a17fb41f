using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>Every cell of the security page's table, for every runtime.</summary>
[Trait("tier", "slow")]
public sealed partial class SandboxTableTests
{
    private const string Current = "Landlock ABI 10", Debian12 = "Landlock ABI 2", Without = "No Landlock", Unconfined = "No sandbox";

    // Jint has no API for these. Its process has the same filter as a .NET module's.
    private static readonly string[] MissingOnJint = ["signal", "signal_child", "udp", "listen", "program", "chmod"];

    [Theory]
    [InlineData("python", Current)]
    [InlineData("python", Debian12)]
    [InlineData("python", Without)]
    [InlineData("python", Unconfined)]
    [InlineData("node", Current)]
    [InlineData("node", Debian12)]
    [InlineData("jint", Debian12)]
    [InlineData("c", Current)]
    [InlineData("c", Debian12)]
    [InlineData("c", Without)]
    [InlineData("c", Unconfined)]
    public Task The_sandbox_allows_exactly_what_the_security_page_lists(string runtime, string column) => CheckAsync(runtime, column);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("python-unforked", Current)]
    [InlineData("python-unforked", Debian12)]
    [InlineData("python-unforked", Without)]
    [InlineData("python-unforked", Unconfined)]
    [InlineData("node", Without)]
    [InlineData("node", Unconfined)]
    [InlineData("jint", Current)]
    [InlineData("jint", Without)]
    [InlineData("jint", Unconfined)]
    [InlineData("dotnet", Current)]
    [InlineData("dotnet", Debian12)]
    [InlineData("dotnet", Without)]
    [InlineData("dotnet", Unconfined)]
    public Task The_sandbox_matches_the_security_page_on_additional_runtimes(string runtime, string column) => CheckAsync(runtime, column);

    private static async Task CheckAsync(string runtime, string column)
    {
        ProbeHost.RequireAbi(column == Current ? 10 : 0);
        using var targets = new ProbeTargets();
        await using var probe = await ProbeHost.StartAsync(runtime, column switch { Debian12 => 2, Without => 0, _ => null }, manifest =>
        {
            if (column == Unconfined)
            {
                manifest["sandbox"] = false;
            }
        });
        var expected = ReadColumn(column);
        List<string> wrong = [];
        async Task CheckRowAsync(string row, string operation, object target)
        {
            Assert.True(expected.Remove(row, out var cell), $"the table has no row '{row}'");
            if (runtime != "jint" || !MissingOnJint.Contains(operation))
            {
                var result = await probe.TryAsync(operation, target);
                var seen = result.IsSuccess ? "allowed" : Denied().IsMatch(result.Status) ? "denied" : "failed";
                wrong.AddRange(seen == cell ? [] : [$"{row}: {seen}, expected {cell}\n{result.Status}"]);
            }
        }

        await CheckEmptySandboxAsync(probe, targets, CheckRowAsync);
        if (runtime != "c")
        {
            var large = JsonSerializer.Serialize(new string('x', 100_000));
            probe.Test.Backend.Publish("osd_map", $$"""{"passed_as_a_file": {{large}} }""");
            Assert.Contains(large, await probe.DoAsync("document", "osd_map"), StringComparison.Ordinal);
        }

        await CheckGrantsAsync(probe, targets, column != Unconfined, CheckRowAsync);

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.Empty(expected);
        Assert.Equal(0, probe.Status.Restarts);
    }

    private static async Task CheckEmptySandboxAsync(ProbeHost probe, ProbeTargets targets, Func<string, string, object, Task> check)
    {
        var keyring = probe.CreateFile("state/keyring");
        var manifest = Path.Combine(probe.Test.Plugins, probe.Name, "plugin.json");
        await check("Read its own directory", "read", manifest);
        await check("Write its data directory", "write", Path.Combine(probe.DataDirectory, "file"));
        await check("Write its own directory", "write", Path.Combine(probe.Test.Plugins, probe.Name, "file"));
        await check("Read the manager's keyring", "read", keyring);
        await check("Read another module's code", "read", probe.CreateFile("plugins/other/module.py"));
        await check("Write another module's data", "write", probe.CreateFile("state/data/other/file"));
        await check("Read a document that another module requested", "read", CreateDocumentFile(probe));
        await check("Read another process's environment", "read", $"/proc/{targets.ProcessId}/environ");
        await check("Change a file's mode in its data directory", "chmod", Path.Combine(probe.DataDirectory, "file"));
        await check("Change another file's mode", "chmod", keyring);
        await check("Connect to a Unix socket, such as an admin socket", "unix", targets.UnixServer(probe.Test.Folder));
        await check("Signal another process", "signal", targets.ProcessId);
        await check("Connect to a TCP port", "connect", targets.TcpServer());
        await check("Send a UDP datagram", "udp", targets.UdpServer());
        await check("Listen on a port", "listen", targets.FreePort());
        await check("Start a program", "program", "/bin/true");
        await check("Read a secret Ceph option", "option", "rgw_keystone_admin_password");
        await check("Read any other Ceph option", "option", "osd_pool_default_size");
        await check("See a file's size and times", "stat", keyring);
        await check("Read another process's command line", "read", $"/proc/{targets.ProcessId}/cmdline");
    }

    private static async Task CheckGrantsAsync(
        ProbeHost probe, ProbeTargets targets, bool isConfined, Func<string, string, object, Task> check)
    {
        var (server, port) = (targets.TcpServer(), targets.FreePort());
        var (readable, writable) = (probe.CreateFile("readable/file"), probe.CreateFile("writable/file"));
        if (isConfined)
        {
            await probe.SetAsync("sandbox", JsonSerializer.Serialize(new
            {
                network = new { connect = new[] { server }, listen = new[] { port } },
                files = new { read = new[] { readable }, write = new[] { Path.GetDirectoryName(writable) } },
                programs = true,
            }));
        }

        await check("Connect to a granted port", "connect", server);
        await check("Listen on a granted port", "listen", port);
        await check("Connect to another TCP port", "connect", targets.TcpServer());
        await check("Send to another UDP port", "udp", targets.UdpServer());
        await check("Listen on another port", "listen", targets.FreePort());
        await check("Read a path in `files.read`", "read", readable);
        await check("Write a path in `files.read`", "write", readable);
        await check("Write a path in `files.write`", "write", writable);
        await check("Change a file's mode in `files.write`", "chmod", writable);
        await check("Change another file's mode, with `files.write`", "chmod", probe.CreateFile("state/keyring"));
        await check("Start a program, with `programs`", "program", "/bin/true");
        await check("Signal its own child", "signal_child", "-");
        await check("Connect to a Unix socket, with every grant", "unix", targets.UnixServer(Path.GetDirectoryName(writable)!));
        await check("Signal another process, with every grant", "signal", targets.ProcessId);
    }

    /// <summary>In the directory from which the manager serves large documents to all modules.</summary>
    private static string CreateDocumentFile(ProbeHost probe)
    {
        const string Variable = "MGRP_SOCKET=";
        var socket = File.ReadAllText($"/proc/{probe.Status.ProcessId}/environ").Split('\0')
            .Single(static variable => variable.StartsWith(Variable, StringComparison.Ordinal))[Variable.Length..];
        var path = Path.GetFullPath("../../documents/mon_map.1.1.json", socket);
        File.WriteAllText(path, new JsonObject().ToJsonString());
        return path;
    }

    private static Dictionary<string, string> ReadColumn(string column)
    {
        var rows = File.ReadLines(RepositoryFolder.File("docs/reference/sandbox.md"))
            .SkipWhile(static line => !line.Contains($"| {Current} |", StringComparison.Ordinal))
            .TakeWhile(static line => !line.StartsWith('#'))
            .Where(static line => line.StartsWith('|') && !line.StartsWith("|-", StringComparison.Ordinal))
            .Select(static line => line.Split('|', StringSplitOptions.TrimEntries)).ToList();
        var index = Array.IndexOf(rows[0], column);
        return rows.Where(row => row[index] != column).ToDictionary(static row => row[1], row => row[index].Trim('*'));
    }

    [GeneratedRegex("denied|EACCES|EPERM|not permitted|the sandbox does not allow")]
    private static partial Regex Denied();
}
