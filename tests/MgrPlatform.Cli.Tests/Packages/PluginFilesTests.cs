using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using MgrPlatform.Cli.Packages;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Packages;

public sealed class PluginFilesTests : IDisposable
{
    private static readonly string CephKey = Convert.ToBase64String([1, 0, .. new byte[8], 16, 0, .. RandomNumberGenerator.GetBytes(16)]);
    private static readonly string Noise = Convert.ToBase64String(RandomNumberGenerator.GetBytes(48));

    private readonly string _folder = Path.Combine(Directory.CreateTempSubdirectory("mgrp-pack-").FullName, "hello");

    public PluginFilesTests()
    {
        var manifest = """{"name": "hello", "version": "1.0.0", "language": "python"}""";
        Write("plugin.json", Encoding.UTF8.GetBytes(manifest));
        Write("module.py", []);
    }

    [Theory]
    [InlineData("keyring", "a Ceph key")]
    [InlineData("keyring in UTF-16", "a Ceph key")]
    [InlineData("Ceph key in code", "a Ceph key")]
    [InlineData("Ceph key across chunks", "a Ceph key")]
    [InlineData("PEM", "a private key")]
    [InlineData("PEM in JSON", "a private key")]
    [InlineData("PEM in code", "a private key")]
    [InlineData("encrypted PEM", "a private key")]
    [InlineData("OpenSSH", "a private key")]
    [InlineData("PGP", "a private key")]
    [InlineData("PuTTY", "a private key")]
    [InlineData("JWK", "a private key")]
    [InlineData("PKCS 8", "a private key")]
    [InlineData("SEC 1", "a private key")]
    [InlineData("PKCS 1", "a private key")]
    [InlineData("PKCS 12", "a private key")]
    public async Task A_key_is_refused_whatever_its_file_is_called_unless_it_is_allowed(string kind, string secret)
    {
        Write("data/notes", Sample(kind));

        var error = await Assert.ThrowsAsync<CommandLineException>(() => CheckAsync());

        Assert.Contains($"data/notes contains {secret}", error.Message, StringComparison.Ordinal);
        Assert.Contains("data/notes", await CheckAsync("data/notes"));
    }

    [Theory]
    [InlineData("keys.py", "header in code")]
    [InlineData("example.keyring", "placeholder")]
    [InlineData("ca.pem", "certificate")]
    [InlineData("ca.der", "DER certificate")]
    [InlineData("key.der", "DER public key")]
    [InlineData("site-packages/crypto/test/server.key", "PEM")]
    [InlineData("node_modules/ceph/test.js", "Ceph key in code")]
    public async Task Files_that_only_mention_keys_and_the_samples_of_libraries_are_packed(string path, string kind)
    {
        Write(path, Sample(kind));

        Assert.Contains(path, await CheckAsync());
    }

    [Fact]
    public async Task A_keyring_among_the_libraries_is_refused()
    {
        Write("site-packages/mine/keyring", Sample("keyring"));

        var error = await Assert.ThrowsAsync<CommandLineException>(() => CheckAsync());

        Assert.Contains("site-packages/mine/keyring contains a Ceph key", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Logs_and_temporary_files_are_packed_only_if_a_pattern_asks_for_them()
    {
        Write("dev.log", []);
        Write("#module.py#", []);
        Write("sample.log", []);
        Write(".mgrpignore", "!sample.log"u8.ToArray());

        Assert.Equal(["module.py", "plugin.json", "sample.log"], (await CheckAsync()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_linked_manifest_is_packed_with_the_content_of_its_target()
    {
        File.Move($"{_folder}/plugin.json", $"{_folder}/.manifest");
        File.CreateSymbolicLink($"{_folder}/plugin.json", ".manifest");
        using var files = new PluginFiles(PluginCatalog.Read(_folder)) { Builds = false };

        var sources = await files.CollectAsync("python3", TestContext.Current.CancellationToken);

        Assert.Null(new FileInfo(sources["plugin.json"]).LinkTarget);
        Assert.Equal("1.0.0", ManifestReader.ReadFile(sources["plugin.json"]).Manifest!.Version);
    }

    [Fact]
    public async Task A_dangling_link_is_named()
    {
        File.CreateSymbolicLink(Path.Combine(_folder, "shared"), "../gone");

        var error = await Assert.ThrowsAsync<CommandLineException>(() => CheckAsync());

        Assert.Contains($"{_folder}/shared is a symbolic link to ../gone, which does not exist", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_folder)!, recursive: true);

    private static byte[] Sample(string kind)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var rsa = RSA.Create(2048); // The key is generated only when it is exported.
        var now = DateTimeOffset.UtcNow;
        using var certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(1));
        var pem = key.ExportPkcs8PrivateKeyPem();
        return kind switch
        {
            "keyring" => Text($"# Deployed by hand\n[client.admin]\n\tkey = {CephKey}\n"),
            "keyring in UTF-16" => [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes($"[client.a]\r\nkey = {CephKey}\r\n")],
            "Ceph key in code" => Text($"KEY = '{CephKey}'"),
            "Ceph key across chunks" => Text(new string(' ', (1 << 20) - 20) + CephKey),
            "PEM" => Text(pem.ReplaceLineEndings("\r\n")),
            "PEM in JSON" => Text(JsonSerializer.Serialize(pem).Replace("\\u002B", "+", StringComparison.Ordinal)),
            "PEM in code" => Text($"KEY = (\"{pem.Replace("\n", "\\n\"\n       \"", StringComparison.Ordinal)}\")"),
            "encrypted PEM" => Text($"-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n{Noise}\n"),
            "OpenSSH" => Text($"-----BEGIN OPENSSH PRIVATE KEY-----\n{Noise}\n"),
            "PGP" => Text($"-----BEGIN PGP PRIVATE KEY BLOCK-----\nVersion: 1\n\n{Noise}\n"),
            "PuTTY" => Text($"PuTTY-User-Key-File-3: ssh-ed25519\r\nPrivate-Lines: 1\r\n{Noise}\r\n"),
            "JWK" => Text($$"""{"kty": "EC", "d": "{{new string('a', 43)}}"}"""),
            "PKCS 8" => key.ExportPkcs8PrivateKey(),
            "SEC 1" => key.ExportECPrivateKey(),
            "PKCS 1" => rsa.ExportRSAPrivateKey(),
            "PKCS 12" => certificate.Export(X509ContentType.Pkcs12, "password"),
            "header in code" => Text("if text.startswith('-----BEGIN RSA PRIVATE KEY-----'):\n    end = '-----END RSA PRIVATE KEY-----'"),
            "placeholder" => Text($"[client.admin]\n\tkey = AQD{new string('x', 35)}==\n"),
            "certificate" => Text(certificate.ExportCertificatePem()),
            "DER certificate" => certificate.RawData,
            "DER public key" => key.ExportSubjectPublicKeyInfo(),
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

        static byte[] Text(string text) => Encoding.UTF8.GetBytes(text);
    }

    private void Write(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder, path))!);
        File.WriteAllBytes(Path.Combine(_folder, path), content);
    }

    private async Task<IEnumerable<string>> CheckAsync(params string[] allowed)
    {
        using var files = new PluginFiles(PluginCatalog.Read(_folder)) { AllowedKeys = allowed };
        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);
        files.RefuseSecrets();
        return found.Keys;
    }
}
