using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Runtimes.Python;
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

    private const string Settings = "ssl/openssl.cnf zones/Europe/Berlin";
    private const string Certificates = "ssl/cert.pem ssl/certs/0123abcd.0 bundle.pem";
    private const string All = $"{Settings} {Certificates} ssl/server.key ssl/certs/server.pem ssl/private/ca.key notes";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("{}", Settings)]
    [InlineData("""{"network": {"connect": [443]}}""", $"{Settings} {Certificates}")]
    public async Task The_configuration_and_data_are_readable_but_not_the_keys_next_to_them(string sandbox, string expected)
    {
        ProbeHost.RequireAbi(1);
        foreach (var path in All.Split(' ').Select(name => Path.Combine(_folder, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, "", TestContext.Current.CancellationToken);
        }

        var shim = WriteShim($"openssl={_folder}/ssl", $"zones={_folder}/zones", $"certificates={_folder}/bundle.pem", "zones=/");
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "m", "plugin.json", $$"""{"name": "m", "language": "python", "sandbox": {{sandbox}}}""");
                TestModuleHost.WriteFile(plugins, "m", "module.py", Code);
                backend.Enable("m");
            },
            options => options with { Python = shim });
        await test.UntilRunningAsync("m");

        Assert.Equal(expected, (await test.CallAsync("readable", ("folder", _folder), ("names", All))).OutputText);
    }

    [Fact]
    public void Python_reports_where_OpenSSL_and_the_time_zones_are()
    {
        var files = Interpreter.Find("python3", PythonPlanner.Question)!.Files;

        Assert.NotNull(files.OpenSsl);
        Assert.NotEmpty(files.TimeZones);
    }

    [Fact]
    public void A_CA_directory_without_a_key_is_granted_whole_so_that_a_later_CA_is_readable()
    {
        TestModuleHost.WriteFile(_folder, "inner", "ca.pem", "certificate");

        Assert.Equal([_folder], new Modules.Sandbox.CertificateFiles([_folder]).Readable);
    }

    [Fact]
    public void A_CA_directory_with_a_large_bundle_and_thousands_of_files_is_granted_whole()
    {
        File.WriteAllBytes(Path.Combine(_folder, "bundle.pem"), new byte[40 << 20]);
        for (var number = 0; number < 5000; number++)
        {
            File.WriteAllText(Path.Combine(_folder, $"{number}.pem"), "certificate");
        }

        Assert.Equal([_folder], new Modules.Sandbox.CertificateFiles([_folder]).Readable);
    }

    /// <summary>The file is read in blocks of 64 KiB, so the first two labels lie across the end of a block.</summary>
    [Theory]
    [InlineData((64 << 10) - 15)]
    [InlineData((64 << 10) - 1)]
    [InlineData(5 << 20)]
    public void A_key_anywhere_in_a_large_file_hides_that_file(int offset)
    {
        var certificate = Path.Combine(_folder, "ca.pem");
        File.WriteAllText(certificate, "certificate");
        File.WriteAllBytes(Path.Combine(_folder, "bundle.pem"), [.. new byte[offset], .. "PRIVATE KEY-----"u8]);

        Assert.Equal([certificate], new Modules.Sandbox.CertificateFiles([_folder]).Readable);
    }

    [Theory]
    [InlineData("3083500000020103")]
    [InlineData("308401000000020103")]
    public void A_PKCS_12_file_is_hidden_although_its_length_needs_more_than_two_bytes(string header)
    {
        File.WriteAllBytes(Path.Combine(_folder, "store.p12"), Convert.FromHexString(header));

        Assert.Empty(new Modules.Sandbox.CertificateFiles([_folder]).Readable);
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
