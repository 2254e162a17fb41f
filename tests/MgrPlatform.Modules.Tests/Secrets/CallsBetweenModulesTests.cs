using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Secrets;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit.Hosting;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Secrets;

public sealed class CallsBetweenModulesTests
{
    private const string Secret = "t0ken";
    private const string Declarations = """{"commands": [{"cmd": "pass", "perm": "r"}]}""";

    private const string Pager = """
        from mgr_module import CLICommand, MgrModule
        class Base(MgrModule):
            def shared(self): return 'called'
        class Module(Base):
            def page(self): return 'called'
            def _hidden(self): return 'called'
            def _named(self): return 'called'
            def shutdown(self): return 'called'
            @CLICommand('grant', '*')
            def grant(self): return 'called'
            @CLICommand('scan', 'r')
            def scan(self): return 0, '', ''
        """;

    private const string Caller = """
        import json
        from mgr_module import CLIReadCommand, CommandResult, MgrModule
        class Module(MgrModule):
            @CLIReadCommand('NAME call')
            def call(self, method: str): return 0, str(self.remote('pager', method)), ''
            @CLIReadCommand('NAME scan')
            def scan(self, tag: str):
                result = CommandResult()
                self.send_command(result, 'mgr', '', json.dumps({'prefix': 'scan', 'mgrp_declaration': tag}), '')
                return result.wait()
        """;

    [Fact]
    public async Task A_module_with_a_manifest_reaches_only_own_public_methods_and_those_that_it_names()
    {
        await using var host = await StartAsync("pager", "caller", "legacy");
        Task<CommandResult> CallAsync(string caller, string method) => host.CallAsync($"{caller} call", ("method", method));

        foreach (var method in (string[])["page", "shared", "_named"])
        {
            Assert.Equal("called", (await CallAsync("caller", method)).OutputText);
        }

        foreach (var method in (string[])["_hidden", "shutdown", "grant"])
        {
            Assert.Contains("is not a public method", (await CallAsync("caller", method)).Status, StringComparison.Ordinal);
        }

        foreach (var method in (string[])["get_module_option", "mon_command", "set_store", "create_pool", "__getattribute__"])
        {
            Assert.Contains("only inherits", (await CallAsync("caller", method)).Status, StringComparison.Ordinal);
        }

        Assert.True((await CallAsync("legacy", "_hidden")).IsSuccess);
        Assert.True((await CallAsync("legacy", "get_mgr_id")).IsSuccess);
    }

    [Fact]
    public async Task A_command_with_the_tag_of_a_replaced_declaration_is_refused()
    {
        await using var host = await StartAsync("pager", "caller");
        var listing = JsonNode.Parse((await host.CallAsync("get_command_descriptions")).OutputText)!.AsObject();
        var tag = $"{listing.Single(static pair => $"{pair.Value!["sig"]![0]}" == "scan").Value!["mgrp_declaration"]}";
        Assert.Equal(0, (await host.CallAsync("caller scan", ("tag", tag))).Code);

        host.WriteFile("pager", "module.py", Pager.Replace("'r'", "'rw'", StringComparison.Ordinal));
        Assert.Null(await host.Host.ReloadAsync("pager", TestContext.Current.CancellationToken));

        var refused = await host.CallAsync("caller scan", ("tag", tag));
        Assert.Equal(-Errno.Stale, refused.Code);
        Assert.Contains(tag, refused.Status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("remote", """{"module": "other", "method": "m", "args": [{"url": "a?t\u0030ken"}]}""", "***")]
    [InlineData("remote", """{"module": "other", "method": "m", "pickle": "gHQwa2Vu"}""", "***")]
    [InlineData("send_command", """{"target": "mgr", "cmd": {"prefix": "pass"}, "inbuf": "t0ken"}""", "***")]
    [InlineData("remote", """{"module": "other", "method": "m", "args": []}""", Secret)]
    public async Task A_secret_is_masked_for_the_module_that_it_is_passed_to(string method, string parameters, string logged)
    {
        await using var host = await WithSecretAsync();
        var other = await host.RunAsync("other", Declarations, static call => call.Reply("""{"value": null}"""));

        await host.CallAsync(host.Add("pager", new() { Remote = ["*"], Commands = ["*"] }), method, parameters);

        Assert.Equal(logged, other.Log.Mask(Secret));
    }

    [Theory]
    [InlineData(false, "***")]
    [InlineData(true, Secret)]
    public async Task A_secret_in_a_result_is_masked_for_the_caller_unless_that_is_a_gateway(bool isGateway, string logged)
    {
        await using var host = await WithSecretAsync();
        await host.RunAsync("pager", "{}", static call => call.Reply("""{"value": "t0ken"}"""));
        var caller = host.Add("caller", new() { Remote = ["*"], CallRoutes = isGateway });

        var result = await host.CallAsync(caller, "remote", """{"module": "pager", "method": "m"}""");

        Assert.Equal((Secret, logged), ($"{result["value"]}", caller.Log.Mask(Secret)));
    }

    [Fact]
    public async Task An_error_is_masked_before_it_leaves_its_module()
    {
        await using var host = await WithSecretAsync();
        await host.RunAsync("pager", "{}", static call => call.Fail(new ModuleCallException(-5, $"bad {Secret}", $"at {Secret}")));

        var error = await Assert.ThrowsAsync<ModuleCallException>(() =>
            host.CallAsync(host.Add("caller", new() { Remote = ["*"] }), "remote", """{"module": "pager", "method": "m"}"""));

        Assert.Equal((-5, "bad ***", "at ***"), (error.Errno, error.Message, error.Traceback));
    }

    private static async Task<FakeHost> WithSecretAsync()
    {
        var host = new FakeHost();
        var record = StoredSecret.Records.Encode(new(StoredSecret.CurrentFormat, Secret, DateTimeOffset.UnixEpoch));
        await host.Backend.SetStoreAsync("mgr/.secrets/pager/token", record, TestContext.Current.CancellationToken);
        return host;
    }

    private static async Task<TestModuleHost> StartAsync(params string[] names)
    {
        var host = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "pager", "plugin.json", """{"name": "pager", "language": "python"}""");
            TestModuleHost.WriteFile(plugins, "caller", "plugin.json", """
                {"name": "caller", "language": "python",
                 "capabilities": {"commands": ["scan"], "remote": ["pager.*", "pager._named", "pager.get_module_option"]}}
                """);
            foreach (var name in names)
            {
                var source = name == "pager" ? Pager : Caller.Replace("NAME", name, StringComparison.Ordinal);
                TestModuleHost.WriteFile(plugins, name, "module.py", source);
                backend.Enable(name);
            }
        });
        await Task.WhenAll(names.Select(host.UntilRunningAsync));
        return host;
    }
}
