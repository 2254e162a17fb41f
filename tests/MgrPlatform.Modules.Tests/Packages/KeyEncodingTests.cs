using System.Diagnostics;
using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>The encodings in which OpenSSL writes an EC key.</summary>
public sealed class KeyEncodingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-keys-").FullName;

    private string ExpectedFingerprint => Convert.ToHexStringLower(SHA256.HashData(Read("key.der")))[..32];

    [Theory]
    [InlineData("prime256v1", "", "cat")]
    [InlineData("secp384r1", "", "openssl pkey")]
    [InlineData("prime256v1", "-param_enc explicit", "cat")]
    [InlineData("prime256v1", "-param_enc explicit", "openssl pkey")]
    [InlineData("prime256v1", "-no_public", "cat")]
    public async Task A_key_signs_and_verifies_and_has_the_fingerprint_that_openssl_computes(string curve, string options, string wrap)
    {
        await CreateKeyAsync(curve, options, wrap);

        using var key = PackageSignature.ReadPrivateKey(Read("key.pem"));

        AssertIsTrusted(key);
        Assert.Equal(options == "-param_enc explicit" ? null : ExpectedFingerprint, PackageSignature.Fingerprint(key));
    }

    [Theory]
    [InlineData("prime256v1", "cat")]
    [InlineData("secp384r1", "openssl pkey")]
    [InlineData("secp521r1", "cat")]
    public async Task A_compressed_public_key_verifies_and_its_private_key_signs_after_the_suggested_conversion(string curve, string wrap)
    {
        await CreateKeyAsync(curve, "-conv_form compressed", wrap);

        var error = Assert.Throws<CommandException>(() => PackageSignature.ReadPrivateKey(Read("key.pem")));
        await RunAsync($"mv key.pem FILE; {error.Message.Split('\'')[^2]} 2> /dev/null");
        using var key = PackageSignature.ReadPrivateKey(Read("key.pem"));

        AssertIsTrusted(key);
    }

    [Fact]
    public async Task A_public_key_does_not_sign_and_a_point_that_is_not_on_the_curve_is_not_trusted()
    {
        await CreateKeyAsync("prime256v1", "", "cat");
        var damaged = Read("key.der");
        damaged[^1] ^= 1;

        Assert.Throws<CommandException>(() => PackageSignature.ReadPrivateKey(Read("key.pub")));
        Assert.Throws<CommandException>(() => PackageSignature.ReadPublicKey(PemEncoding.WriteUtf8("PUBLIC KEY"u8, damaged)));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void AssertIsTrusted(ECDsa key)
    {
        var path = TestPackage.Make(_folder, "1.0.0");
        var trusted = PackageSignature.ReadPublicKey(Read("key.pub"));
        PackageWriter.Sign(path, key);

        using var package = PackageReader.Open(path);
        Assert.True(PackageSignature.IsSignedBy(package, trusted));
        Assert.Equal(ExpectedFingerprint, PackageSignature.Fingerprint(trusted));
        Assert.True(PackageSignature.IsSameKey(trusted, key.ExportSubjectPublicKeyInfo())); // As released versions stored it.
    }

    private Task CreateKeyAsync(string curve, string options, string wrap) => RunAsync($"""
        openssl ecparam -name {curve} -genkey | openssl ec {options} 2> /dev/null | {wrap} > key.pem
        openssl pkey -in key.pem -pubout -out key.pub
        openssl pkey -in key.pem -pubout -outform DER -out key.der
        """);

    private async Task RunAsync(string script)
    {
        Require.Program("openssl");
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = _folder })!;
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, shell.ExitCode);
    }

    private byte[] Read(string file) => File.ReadAllBytes(Path.Combine(_folder, file));
}
