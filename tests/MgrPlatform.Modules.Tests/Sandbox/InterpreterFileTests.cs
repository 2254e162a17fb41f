using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.Python;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>A sandbox shows the files that the interpreter has reported. A shim reports an installation that the test has made.</summary>
public sealed class InterpreterFileTests : IDisposable
{
    private const string Code = """
        from mgr_module import CLIReadCommand, MgrModule

        def is_readable(path):
            try:
                open(path).close()
                return True
            except PermissionError:
                return False

        class Module(MgrModule):
            @CLIReadCommand("readable")
            def readable(self, folder: str, names: str):
                return 0, " ".join(name for name in names.split() if is_readable(f"{folder}/{name}")), ""
        """;

    private const string Network = """{"network": {"connect": [443]}}""";
    private const string Certificate = "-----BEGIN CERTIFICATE-----\n";
    private const string Key = "-----BEGIN EC PRIVATE KEY-----\n";
    private const string Settings = "ssl/openssl.cnf zones/Europe/Berlin";
    private const string Certificates = "ssl/cert.pem ssl/certs/0123abcd.0 bundle.pem";
    private const string All = $"{Settings} {Certificates} ssl/server.key ssl/certs/server.pem ssl/private/ca.key notes";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("{}", Settings)]
    [InlineData(Network, $"{Settings} {Certificates}")]
    public async Task The_configuration_and_data_are_readable_but_not_the_keys_next_to_them(string sandbox, string expected)
    {
        ProbeHost.RequireAbi(1);
        foreach (var path in All.Split(' ').Select(name => Path.Combine(_folder, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, "", TestContext.Current.CancellationToken);
        }

        await using var test = await StartAsync(sandbox);

        Assert.Equal(expected, await FindReadableAsync(test, All));
    }

    [Fact]
    public async Task A_CA_is_readable_under_any_name_unless_its_file_also_has_a_key()
    {
        ProbeHost.RequireAbi(1);
        var certificates = $"{_folder}/ssl/certs";
        TestModuleHost.WriteFile(certificates, "", "ca.crt", Certificate);
        TestModuleHost.WriteFile(certificates, "more", "ca.crt", Certificate);
        TestModuleHost.WriteFile(certificates, "", "server.key", Key);
        TestModuleHost.WriteFile(certificates, "", "both.pem", Certificate + Key);
        File.CreateSymbolicLink($"{certificates}/0123abcd.0", "both.pem");
        TestModuleHost.WriteFile(_folder, "", "bundle.pem", Certificate + Key);
        await using var test = await StartAsync(Network);

        var readable = await FindReadableAsync(
            test, "ssl/certs/ca.crt ssl/certs/more/ca.crt ssl/certs/server.key ssl/certs/both.pem ssl/certs/0123abcd.0 bundle.pem");

        Assert.Equal("ssl/certs/ca.crt ssl/certs/more/ca.crt", readable);
        var log = (await test.CallAsync("module logs", ("module", "m"))).OutputText;
        Assert.Contains($"{_folder}/bundle.pem, because it contains a private key", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_CA_becomes_readable_without_a_command()
    {
        ProbeHost.RequireAbi(1);
        var certificates = Directory.CreateDirectory($"{_folder}/ssl/certs").FullName;
        await using var test = await StartAsync(Network);

        TestModuleHost.WriteFile(certificates, "", "server.key", Key);
        TestModuleHost.WriteFile(certificates, "", "0123abcd.0", Certificate);

        await Eventually.SeeAsync(
            () => FindReadableAsync(test, "ssl/certs/0123abcd.0"), static found => found != "", "the new CA",
            TestContext.Current.CancellationToken);
        Assert.Empty(await FindReadableAsync(test, "ssl/certs/server.key"));
    }

    [Fact]
    public async Task A_CA_file_is_hidden_after_a_key_was_appended_to_it()
    {
        ProbeHost.RequireAbi(1);
        const string Names = "ssl/certs/ca.crt ssl/certs/other.crt";
        TestModuleHost.WriteFile($"{_folder}/ssl/certs", "", "ca.crt", Certificate);
        TestModuleHost.WriteFile($"{_folder}/ssl/certs", "", "other.crt", Certificate);
        await using var test = await StartAsync(Network);
        Assert.Equal(Names, await FindReadableAsync(test, Names));

        await File.AppendAllTextAsync($"{_folder}/ssl/certs/ca.crt", Key, TestContext.Current.CancellationToken);

        await Eventually.SeeAsync(
            () => FindReadableAsync(test, Names), static found => found == "ssl/certs/other.crt", "only the other CA",
            TestContext.Current.CancellationToken);
    }

    [Fact]
    public void Python_reports_where_OpenSSL_and_the_time_zones_are()
    {
        var files = Interpreter.Find("python3", PythonPlanner.Question)!.Files;

        Assert.NotNull(files.OpenSsl);
        Assert.NotEmpty(files.TimeZones);
    }

    private async Task<string> FindReadableAsync(TestModuleHost test, string names) =>
        (await test.CallAsync("readable", ("folder", _folder), ("names", names))).OutputText;

    private async Task<TestModuleHost> StartAsync(string sandbox)
    {
        var shim = WriteShim($"openssl={_folder}/ssl", $"zones={_folder}/zones", $"certificates={_folder}/bundle.pem", "zones=/");
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "m", "plugin.json", $$"""{"name": "m", "language": "python", "sandbox": {{sandbox}}}""");
                TestModuleHost.WriteFile(plugins, "m", "module.py", Code);
                backend.Enable("m");
            },
            options => options with { Python = shim });
        await test.UntilRunningAsync("m");
        return test;
    }

    private string WriteShim(params string[] lines)
    {
        var python = Interpreter.Find("python3", PythonPlanner.Question)!;
        var shim = Path.Combine(_folder, "python");
        File.WriteAllText(shim, $"#!/bin/sh\nprintf '%s\\n' {python.Path} {python.Version} {string.Join(' ', lines)}\n");
        File.SetUnixFileMode(shim, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return shim;
    }
}
