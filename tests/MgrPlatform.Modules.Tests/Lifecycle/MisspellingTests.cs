using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class MisspellingTests
{
    private const string JavaScript = """
        import { defineModule } from 'mgrp';
        const loop = {};
        loop.loop = loop;
        export default defineModule({
          options: { hook: { secrets: true, note: loop } },
          commands: { 'probe name=word,type=CephString': { permission: '*', secret_args: ['word'], handler() {} } },
          routes: { 'GET /private': { permission: 'rw', handler() {} } },
        });
        """;

    private const string Python = """
        from mgr_module import MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option('hook', secrets=True, note=object())]
            COMMANDS = [{'cmd': 'probe name=word,type=CephString', 'permission': '*', 'secretArgs': ['word']}]
        """;

    [Theory]
    [InlineData("javascript", "index.mjs", JavaScript, 1)]
    [InlineData("python", "module.py", Python, 0)]
    public async Task A_module_with_misspellings_runs_with_the_stricter_meaning_and_cannot_be_packed(
        string language, string file, string source, int routes)
    {
        await using var host = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "probe", file, source);
            TestModuleHost.WriteFile(plugins, "probe", "plugin.json", $$"""{"name": "probe", "language": "{{language}}"}""");
            backend.Enable("probe");
        });

        var declared = (await host.UntilRunningAsync("probe")).Declarations;

        Assert.Equal((CommandTraits.Admin, "word"), (declared.Commands[0].Traits, declared.Commands[0].SecretNames.Single()));
        Assert.True(declared.Options.Single(static option => option.Name == "hook").IsSecret);
        Assert.Equal(routes, declared.All<RouteDeclaration>().Count(static route => route.Permission == "rw"));
        Assert.Equal(3 + routes, declared.Warnings.Length);
        Assert.Contains("'secrets'; did you mean 'secret'?", host.Logs("probe"), StringComparison.Ordinal);
        Assert.Contains("'note', which is ignored", host.Logs("probe"), StringComparison.Ordinal);
        Assert.Equal<string>(declared.Warnings, host.Host.GetStartResult("probe").Errors);
    }

    [Theory]
    [InlineData("rw", """{"permission": "r"}""", "rw", "", 1)]
    [InlineData("r", """{"prem": "w"}""", "rw", "", 1)]
    [InlineData("*", """{"perms": "r"}""", "*", "", 1)]
    [InlineData("rw", """{"Permissions": "admin"}""", "*", "", 1)]
    [InlineData("r", """{"secretArg": "pin"}""", "r", "pin", 1)]
    [InlineData("r", """{"secret_args": ["pim"]}""", "r", "user pin", 1)]
    [InlineData("r", """{"secret": true}""", "r", "user pin", 1)]
    [InlineData("r", """{"secret": false}""", "r", "", 1)]
    [InlineData("r", """{"dsec": "x"}""", "r", "", 1)]
    [InlineData("r", """{"term": "x", "params": true, "permanent": true, "": true}""", "r", "", 0)]
    public void A_misspelling_never_relaxes_a_command_and_other_properties_are_ignored(
        string declared, string unknown, string permission, string secrets, int warnings)
    {
        var declarations = FakeHost.Declare(JsonElement.Parse($$"""
            {"commands": [{"cmd": "a name=user,type=CephString name=pin,type=CephString", "perm": "{{declared}}",
                           "unknown_properties": {{unknown}}, "valid_properties": ["desc", "perm", "secretArgs"]}]}
            """));

        var command = declarations.Commands.Single();
        Assert.Equal(permission, command.Traits == CommandTraits.Admin ? "*" : command.Permission);
        Assert.Equal((secrets, warnings), (string.Join(' ', command.SecretNames), declarations.Warnings.Length));
    }
}
