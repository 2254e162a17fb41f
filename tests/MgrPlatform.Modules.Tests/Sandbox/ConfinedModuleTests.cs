using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>What a sandboxed module gets from the manager, and the less obvious operations that it is denied.</summary>
public sealed class ConfinedModuleTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("python")]
    [InlineData("python-unforked")]
    public async Task The_process_has_no_new_privileges_no_core_dumps_and_at_most_two_capabilities(string runtime)
    {
        await using var probe = await ProbeHost.StartAsync(runtime);

        var threads = Directory.GetDirectories($"/proc/{probe.Status.ProcessId}/task").Select(ReadStatus).OfType<string[]>().ToList();
        Assert.NotEmpty(threads);
        foreach (var lines in threads)
        {
            var status = lines.Select(static line => line.Split(":\t", 2)).ToDictionary(static pair => pair[0], static pair => pair[^1]);
            Assert.Equal(("1", "2"), (status["NoNewPrivs"], status["Seccomp"]));
            Assert.Equal(0UL, Convert.ToUInt64(status["CapPrm"], 16) & ~0x402UL);
        }

        Assert.Matches("Max core file size +0 +0 ", File.ReadAllText($"/proc/{probe.Status.ProcessId}/limits"));
        await probe.DoAsync("temporary", "-");
    }

    [Fact]
    public async Task A_confined_module_gets_large_documents_and_a_large_store_as_private_files()
    {
        var document = JsonSerializer.Serialize(new { osds = new string('x', 200_000) });
        await using var probe = await ProbeHost.StartAsync("python", prepare: (_, backend) =>
        {
            backend.Publish("osd_map", document);
            backend.SetStoreAsync("mgr/probe_py/large", new string('x', 9 << 20), Token).GetAwaiter().GetResult();
        });

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(document), JsonNode.Parse(await probe.DoAsync("document", "osd_map"))));
        Assert.Equal($"{9 << 20}", await probe.DoAsync("store", "large"));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100_000)]
    public async Task The_config_document_has_no_secrets(int padding)
    {
        await using var probe = await ProbeHost.StartAsync("python");
        foreach (var size in (string[])["3", "2"])
        {
            var config = new { key = "AQB", rgw_sts_key = size, mon_scrub_max_keys = size, host = new string('x', padding) };
            probe.Test.Backend.Publish("config", JsonSerializer.Serialize(config));

            var seen = JsonNode.Parse(await probe.DoAsync("document", "config"))!;

            Assert.Equal(("", "", size), ($"{seen["key"]}", $"{seen["rgw_sts_key"]}", $"{seen["mon_scrub_max_keys"]}"));
        }
    }

    [Fact]
    public async Task A_confined_module_cannot_change_its_sandbox_or_send_pickles()
    {
        await using var probe = await ProbeHost.StartAsync(
            "python", change: static manifest => manifest["sandbox"] = JsonNode.Parse("""{"files": {"read": ["option:file"]}}"""));

        foreach (var option in (string[])["file", "sandbox", "memory_mib"])
        {
            Assert.Contains("only the operator can set it", await probe.FailAsync("set_option", option), StringComparison.Ordinal);
        }

        await probe.DoAsync("set_option", "port");
        Assert.Equal(["mgr/probe_py/port"], probe.Test.Backend.Options.Keys);
        Assert.Equal("[1, 2]", await probe.DoAsync("remote", "pair"));
        Assert.Contains("use a result that JSON can express", await probe.FailAsync("remote", "today"), StringComparison.Ordinal);
        Assert.Contains("use arguments that JSON can express", await probe.FailAsync("remote_object", "-"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    public async Task Grants_do_not_let_a_module_truncate_link_detach_or_slow_down_others(int? abi)
    {
        using var targets = new ProbeTargets();
        await using var probe = await ProbeHost.StartAsync("python", abi, static manifest => manifest["sandbox"]!["programs"] = true);
        var (keyring, own) = (probe.CreateFile("state/keyring"), Path.Combine(probe.Test.Plugins, probe.Name, "plugin.json"));

        (string Operation, object Target)[] attempts =
        [
            ("truncate", keyring), ("open_truncating", own), ("symlink", keyring), ("session", "-"),
            ("limit", targets.ProcessId), ("priority", targets.ProcessId),
        ];
        foreach (var (operation, target) in attempts)
        {
            Assert.Contains("PermissionError", await probe.FailAsync(operation, target), StringComparison.Ordinal);
        }

        Assert.Equal("secret", await File.ReadAllTextAsync(keyring, Token));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    public async Task A_module_that_may_only_listen_cannot_connect(int? abi)
    {
        ProbeHost.RequireAbi(abi ?? 4);
        using var targets = new ProbeTargets();
        await using var probe = await ProbeHost.StartAsync(
            "c", abi, static manifest => manifest["sandbox"] = JsonNode.Parse("""{"network": {"listen": "*"}}"""));

        await probe.DoAsync("listen", targets.FreePort());
        Assert.Contains("Permission denied", await probe.FailAsync("connect", targets.TcpServer()), StringComparison.Ordinal);
        Assert.Contains("Permission denied", await probe.FailAsync("fast_open", targets.TcpServer()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_interpreter_supplied_by_the_module_never_runs_outside_the_sandbox()
    {
        var marker = Path.Combine(Path.GetTempPath(), $"mgrp-marker-{Guid.NewGuid():N}");
        await using var probe = await ProbeHost.StartAsync("python", prepare: (plugins, _) =>
        {
            var script = Path.Combine(plugins, "probe_py", "python");
            File.WriteAllText(script, $"#!/bin/sh\necho > {marker}\nexec /usr/bin/python3 \"$@\"\n");
            File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
            TestModules.Place("probe_py", plugins, "child", manifest => manifest["interpreter"] = script);
        });

        Assert.False(File.Exists(marker));
    }

    /// <returns>Null for a thread that has exited, as that of a <c>serve</c> with nothing to do does right after the start.</returns>
    private static string[]? ReadStatus(string thread)
    {
        try
        {
            return File.ReadAllLines($"{thread}/status");
        }
        catch (IOException) when (!Directory.Exists(thread))
        {
            return null;
        }
    }
}
