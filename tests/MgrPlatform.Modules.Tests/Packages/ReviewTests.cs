using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>What the manager checks before it runs a package: <c>--dry-run</c>, <c>--grant</c>, require-sandbox, <c>requires</c>.</summary>
[Trait("tier", "slow")]
public sealed class ReviewTests
{
    private const string Narrow = """ "capabilities": {"documents": ["df"]}, "sandbox": {} """;
    private const string Wide = """ "capabilities": {"commands": ["osd set"]}, "sandbox": {"network": {"connect": [443]}} """;
    private const string Unconfined = """ "sandbox": false """;
    private const string Widening = "Changes from 1.0.0:\n  + commands: osd set\n  + sandbox: connect to port 443\n  - documents: df";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_sandboxed_module_gets_more_access_only_with_grant_also_in_a_rollback()
    {
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        await host.AskAsync("module install", host.Package("1.0.0", fields: Narrow));
        var wide = host.Package("2.0.0", fields: Wide);

        Assert.EndsWith(
            $"{Widening}\n\nDry run: hello 2.0.0 would replace 1.0.0; it requests more access, so the command needs --grant",
            await host.AskAsync("module upgrade hello --dry-run", wide),
            StringComparison.Ordinal);
        await host.RefusesAsync("module upgrade hello", wide, $"repeat the command with --grant\n{Widening}");
        await host.RefusesAsync("module upgrade hello", host.Package("3.0.0", fields: Unconfined), "+ no sandbox");
        Assert.Equal(("1.0.0", 1), (await host.AskAsync("hello"), host.Pieces.Count));

        Assert.Equal($"hello 2.0.0 has replaced 1.0.0 and runs\n{Widening}", await host.AskAsync("module upgrade hello --grant", wide));
        await host.RefusesAsync("module rollback hello --from 2.0.0", null, "--grant\nChanges from 2.0.0:\n  + documents: df");
        var module = new CommandCaller("mgr.x.rest", static asked => asked.Prefix is "module rollback" or "module reload");
        var rollback = new JsonObject { ["prefix"] = "module rollback", ["module"] = "hello", ["grant"] = true };
        var refused = await host.Test.Host.ExecuteAsync(new CommandRequest(rollback, default, module), Token);
        Assert.StartsWith("mgr.x.rest may not use --grant", refused.Status, StringComparison.Ordinal);
        var forced = new JsonObject { ["prefix"] = "module rollback", ["module"] = "hello", ["force"] = true };
        refused = await host.Test.Host.ExecuteAsync(new CommandRequest(forced, default, module), Token);
        Assert.StartsWith("mgr.x.rest may not use --force", refused.Status, StringComparison.Ordinal);
        var reload = new JsonObject { ["prefix"] = "module reload", ["module"] = "hello", ["no_data_copy"] = true };
        refused = await host.Test.Host.ExecuteAsync(new CommandRequest(reload, default, module), Token);
        Assert.StartsWith("mgr.x.rest may not use --no-data-copy", refused.Status, StringComparison.Ordinal);
        await host.AskAsync("module rollback hello --grant --from 2.0.0");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task Writing_through_librados_is_listed_and_an_upgrade_that_adds_it_needs_grant()
    {
        const string Reads = """ "capabilities": {"rados": true}, "sandbox": {"network": {"connect": "*"}} """;
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        var writer = host.Package("2.0.0", fields: Reads.Replace("rados", "rados_write", StringComparison.Ordinal));
        Assert.Contains("rados_write", await host.AskAsync("module install --dry-run", writer), StringComparison.Ordinal);
        await host.AskAsync("module install", host.Package("1.0.0", fields: Reads));

        await host.RefusesAsync("module upgrade hello", writer, "--grant\nChanges from 1.0.0:\n  + rados_write");

        Assert.EndsWith("1.0.0:\n  + rados_write", await host.AskAsync("module upgrade hello --grant", writer), StringComparison.Ordinal);
        var info = new ModuleInfoReader(JsonElement.Parse(await host.AskAsync("module info hello --format json")));
        Assert.True(ModuleAccess.FromInfo(info)!.Capabilities is { Rados: true, RadosWrite: true });
    }

    [Theory]
    [InlineData(Wide, "would replace Ceph's module cephadm", "+ commands: osd set")]
    [InlineData(""" "compatibility": "ceph-mgr" """, "would run without a sandbox", "+ no sandbox")]
    public async Task The_name_of_one_of_Cephs_modules_neither_grants_nor_hides_access(string fields, string reason, string access)
    {
        const string Code = "from mgr_module import MgrModule\nclass Module(MgrModule): pass\n";
        await using var host = await PackageHost.StartAsync(
            prepare: static plugins => TestModuleHost.WriteFile(plugins, "cephadm", "module.py", Code));
        host.Grants = false;
        var sources = Path.Combine(host.Test.Folder, "copy");
        TestModuleHost.WriteFile(sources, "cephadm", "module.py", Code);
        TestModuleHost.WriteFile(
            sources, "cephadm", "plugin.json", $$"""{"name": "cephadm", "version": "1.0.0", "language": "python", {{fields}} }""");
        var folder = Path.Combine(sources, "cephadm");
        var files = Directory.GetFiles(folder).ToDictionary(static file => Path.GetFileName(file));
        var package = await File.ReadAllBytesAsync(PackageWriter.Write(PluginCatalog.Read(folder), files, sources), Token);

        await host.RefusesAsync("module install", package, reason);
        await host.RefusesAsync("module install", package, access);
        Assert.Contains(access, await host.AskAsync("module install --grant", package), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Unconfined)]
    [InlineData(""" "isolation": "shared" """)]
    [InlineData(""" "compatibility": "ceph-mgr" """)]
    public async Task New_unconfined_code_needs_grant_before_it_runs_but_accepted_code_does_not(string fields)
    {
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        var trace = Path.Combine(host.Test.Folder, "has-run");
        var first = host.Package("1.0.0", more: $"open('{trace}', 'w').close()", fields: fields);
        var second = host.Package("2.0.0", fields: fields);

        Assert.EndsWith("so the command needs --grant", await host.AskAsync("module install --dry-run", first), StringComparison.Ordinal);
        await host.RefusesAsync("module install", first, "would run without a sandbox");
        Assert.False(File.Exists(trace));
        await host.AskAsync("module install --grant", first);
        Assert.True(File.Exists(trace));
        await host.AskAsync("module install", first);
        await host.RefusesAsync("module upgrade hello", second, "would run without a sandbox");
        await host.AskAsync("module upgrade hello --grant", second);
        await host.AskAsync("module rollback hello --from 2.0.0");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task A_sandboxed_package_needs_grant_while_the_option_switches_its_sandbox_off()
    {
        const string Reason = "would run without a sandbox, because the option mgr/hello/sandbox is 'off'";
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        var (first, second) = (host.Package("1.0.0", fields: Narrow), host.Package("2.0.0", fields: Narrow));

        await host.RefusesAsync("module install --option sandbox=off", first, Reason);
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "off", Token);
        await host.RefusesAsync("module install", first, Reason);
        Assert.Contains("+ no sandbox", await host.AskAsync("module install --grant", first), StringComparison.Ordinal);
        await host.RefusesAsync("module upgrade hello", second, Reason);

        await host.AskAsync("module upgrade hello --reset-option sandbox", second);
        Assert.True((bool)JsonNode.Parse(await host.AskAsync("module info hello --format json"))!["sandbox"]!["confined"]!);
    }

    [Fact]
    public async Task The_dry_run_of_a_rollback_changes_nothing()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", fields: Narrow));
        await host.AskAsync("module upgrade hello", host.Package("2.0.0", fields: Narrow));

        var output = await host.AskAsync("module rollback hello --from 2.0.0 --dry-run");

        Assert.Equal("Dry run: hello would be rolled back from 2.0.0 to 1.0.0", output);
        await host.RefusesAsync("module rollback hello --from 3.0.0 --dry-run", null, "now has version 2.0.0");
        Assert.StartsWith("hello was rolled back from 2.0.0", await host.AskAsync("module rollback hello --from 2.0.0"));
    }

    [Fact]
    public async Task Module_info_reports_that_a_rollback_needs_grant_once_the_sandbox_is_no_longer_off()
    {
        await using var host = await PackageHost.StartAsync();
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "off", Token);
        await host.AskAsync("module install", host.Package("1.0.0", fields: Narrow));
        await host.AskAsync("module upgrade hello", host.Package("2.0.0", fields: """ "sandbox": {} """));
        Assert.Equal("[]", await ReadNeedsAsync());

        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", null, Token);

        Assert.Contains("grant", await ReadNeedsAsync(), StringComparison.Ordinal);

        async Task<string> ReadNeedsAsync() =>
            JsonNode.Parse(await host.AskAsync("module info hello --format json"))!["package"]!["rollback_needs"]!.ToJsonString();
    }

    [Fact]
    public async Task An_upgrade_that_removes_an_imposed_sandbox_needs_grant()
    {
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "on", Token);
        await host.AskAsync("module install", host.Package("1.0.0", fields: Unconfined));

        await host.RefusesAsync("module upgrade hello --reset-option sandbox", host.Package("2.0.0", fields: Unconfined), "+ no sandbox");
    }

    [Fact]
    public async Task Without_Landlock_the_operator_must_grant_a_sandboxed_package()
    {
        await using var host = await PackageHost.StartAsync(landlockAbi: 0);
        host.Grants = false;
        var package = host.Package("1.0.0", fields: Narrow);

        await host.RefusesAsync("module install", package, "could read the manager's key in spite of its sandbox");
        Assert.Contains("lacks Landlock", await host.AskAsync("module install --grant", package), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_package_whose_manifest_has_no_sandbox_stays_unconfined_on_every_manager()
    {
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        await host.AskAsync("module install --grant", host.Package("1.0.0"));

        await using var next = await PackageHost.StartAsync(host);

        Assert.Equal("1.0.0", await next.AskAsync("hello"));
        Assert.False((bool)JsonNode.Parse(await next.AskAsync("module info hello --format json"))!["sandbox"]!["confined"]!);
    }

    [Fact]
    public void Access_that_is_only_removed_does_not_read_as_granted() =>
        Assert.Equal("Changes from 1.0.0:\n  - commands: * (removed)", new AccessDifference("1.0.0", [], ["commands: *"]).ToText());

    [Fact]
    public void A_new_sandbox_does_not_read_as_a_removed_one()
    {
        var difference = AccessDifference.Between(ModuleAccess.Nothing with { Version = "1.0.0", Sandbox = null }, ModuleAccess.Nothing);

        Assert.Equal("Changes from 1.0.0:\n  - access outside a sandbox (removed)", difference.ToText());
    }

    [Fact]
    public void A_command_that_succeeds_prints_the_errors_of_the_module_as_warnings() =>
        Assert.Equal("done\nwarning: part of the module fails: typo\n", new PackageOutcome("done") { Errors = ["typo"] }.ToText());

    [Fact]
    public async Task Require_sandbox_refuses_unconfined_packages_and_guards_every_module()
    {
        const string Reason = "this cluster requires a sandbox";
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        await host.AskAsync("module trust require-sandbox on");
        await host.RefusesAsync("module install", host.Package("1.0.0"), Reason);
        await host.AskAsync("module trust require-sandbox off");
        await host.AskAsync("module install --grant", host.Package("1.0.0"));
        Assert.Contains(
            "+ health",
            await host.AskAsync("module upgrade hello --grant", host.Package("2.0.0", fields: """ "capabilities": {"health": true} """)),
            StringComparison.Ordinal);

        Assert.EndsWith("without one: hello", await host.AskAsync("module trust require-sandbox on"), StringComparison.Ordinal);

        await host.RefusesAsync("module upgrade hello --grant", host.Package("3.0.0"), Reason);
        await host.RefusesAsync("module rollback hello --grant --from 2.0.0", null, Reason);
        await host.RefusesAsync("module upgrade hello", host.Package("3.0.0", fields: Narrow), "--grant");
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "off", Token);
        await host.RefusesAsync("module upgrade hello --dry-run", host.Package("3.0.0", fields: Narrow), "mgr/hello/sandbox is 'off'");
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "on", Token);
        await host.AskAsync("module upgrade hello --dry-run", host.Package("3.0.0"));
        await host.RefusesAsync(
            "module upgrade hello --dry-run", host.Package("3.0.0", fields: """ "capabilities": {"rados": true} """), "it cannot have one");
    }

    [Fact]
    public async Task A_dry_run_and_a_refusal_store_nothing_and_run_no_code()
    {
        await using var host = await PackageHost.StartAsync();
        host.Grants = false;
        var trace = Path.Combine(host.Test.Folder, "loaded");
        var code = $"open('{trace}', 'w').close()";
        var path = TestPackage.Make(host.Test.Folder, "1.0.0", more: code, fields: """ "requires": {"mgrp": ">=0.3", "ceph": "16"} """);
        var package = await File.ReadAllBytesAsync(path, Token);

        Assert.Equal(
            $"""
            Name:          hello
            Version:       1.0.0
            Description:   Greets
            Language:      python
            SHA-256:       {Checksum.OfFile(path)}
            Signer:        none (not signed)
            Requires:      mgrp >=0.3
                           ceph 16
            Capabilities:  none
            Sandbox:       none: it can do anything that the manager's user can

            Dry run: hello 1.0.0 would be installed
            """,
            await host.AskAsync("module install --dry-run --grant", package));
        Assert.True((bool)JsonNode.Parse(await host.AskAsync("module install --dry-run --format json", package))!["needs_grant"]!);
        await host.RefusesAsync("module install", host.Package("2.0.0", more: code, fields: """ "requires": {"ceph": ">=18"} """), ">=18");

        Assert.Equal((false, 0, 0), (File.Exists(trace), host.Pieces.Count, host.Test.Backend.Store.Count));
    }

    [Fact]
    public async Task A_module_that_is_installed_with_observe_never_acts_even_after_an_upgrade_to_librados()
    {
        const string Acts = "def serve(self): self.mon_command({'prefix': 'mgr module disable', 'module': 'hello'})";
        await using var host = await PackageHost.StartAsync();
        var rados = host.Package("2.0.0", fields: """ "capabilities": {"rados": true} """);
        var package = host.Package("1.0.0", more: Acts, fields: """ "capabilities": {"commands": ["mgr"]} """);

        Assert.StartsWith(
            "hello 1.0.0 is installed and runs in observe mode\n",
            await host.AskAsync("module install --observe", package),
            StringComparison.Ordinal);

        await Eventually.SeeAsync(
            () => host.AskAsync("module actions hello"), static log => log.Contains("mgr module disable"), "it is recorded", Token);
        Assert.Contains("hello", host.Test.Backend.EnabledModules);
        Assert.Contains("observe mode", await host.AskAsync("module upgrade hello --grant", rados), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_unmet_requirement_is_named()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins =>
        {
            TestModuleHost.WriteFile(plugins, "base", "plugin.json", """{"name": "base", "version": "1.4.0", "language": "python"}""");
            TestModuleHost.WriteFile(plugins, "base", "module.py", "from mgr_module import MgrModule\nclass Module(MgrModule): pass");
        });
        var unmet = """ "requires": {"mgrp": ">=99", "ceph": ">=18", "modules": ["absent", "base >=2", "base"]} """;

        await host.RefusesAsync(
            "module install",
            host.Package("1.0.0", fields: unmet),
            $"hello 1.0.0 cannot run in this cluster: it requires mgrp >=99, but this is mgrp {PluginRequirements.ProductVersion}; "
                + "it requires Ceph >=18, but the cluster runs Ceph 16.2.15; it requires the module absent, which is not installed; "
                + "it requires the module base >=2, but that has version 1.4.0; it requires the module base, which is disabled");

        await host.RefusesAsync("module install", host.Package("1.0.0", fields: unmet), "run 'ceph mgr module enable base'");
        host.Test.Backend.MissingOnStandby = ["base"];
        await host.RefusesAsync("module install", host.Package("1.0.0", fields: unmet), "run 'ceph mgr module enable base --force'");

        host.Test.Backend.Enable("base");
        await host.AskAsync("module install --dry-run", host.Package("1.0.0", fields: """ "requires": {"modules": ["base>=1.2"]} """));
    }

    [Fact]
    public async Task Disabling_or_removing_a_required_module_warns()
    {
        const string Manifest = """{"name": "user", "version": "1.0.0", "language": "python", "requires": {"modules": ["hello"]}}""";
        const string Warning = "hello is required by user";
        await using var host = await PackageHost.StartAsync(prepare: static plugins =>
        {
            TestModuleHost.WriteFile(plugins, "user", "plugin.json", Manifest);
            TestModuleHost.WriteFile(plugins, "user", "module.py", "from mgr_module import MgrModule\nclass Module(MgrModule): pass");
        });
        host.Test.Backend.Enable("user");
        await host.AskAsync("module install", host.Package("1.0.0"));

        host.Test.Backend.Disable("hello");

        await Eventually.SeeAsync(
            () => host.Test.Logs("hello"),
            static log => log.Contains(Warning, StringComparison.Ordinal),
            "the warning",
            TestContext.Current.CancellationToken);
        Assert.Contains($"\nwarning: {Warning}", await host.AskAsync("module remove hello"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Module_info_names_the_signer_as_long_as_its_key_is_trusted()
    {
        await using var host = await PackageHost.StartAsync();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var path = TestPackage.Make(host.Test.Folder, "1.0.0");
        PackageWriter.Sign(path, key);
        await host.AskAsync("module trust add ops", Encoding.UTF8.GetBytes(key.ExportSubjectPublicKeyInfoPem()));
        await host.AskAsync("module install --no-enable", await File.ReadAllBytesAsync(path, Token));

        Assert.Equal(
            $$"""{"version":"1.0.0","sha256":"{{Checksum.OfFile(path)}}","signed":true,"signer":"ops","previous_version":null,"watched":false}""",
            JsonNode.Parse(await host.AskAsync("module info hello"))!["package"]!.ToJsonString());
        await host.AskAsync("module trust rm ops");
        Assert.Matches("Signer: +unknown", await host.AskAsync("module info hello --format plain"));
    }
}
