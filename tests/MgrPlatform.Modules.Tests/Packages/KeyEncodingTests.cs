using System.Diagnostics;
using System.Security.Cryptography;
using MgrPlatform.Modules.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>The encodings in which OpenSSL writes an EC key.</summary>
public sealed class KeyEncodingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-keys-").FullName;

    [Theory]
    [InlineData("prime256v1", "", "cat")]
    [InlineData("prime256v1", "-conv_form compressed", "cat")]
    [InlineData("secp384r1", "-conv_form compressed", "openssl pkey")]
    [InlineData("secp521r1", "-conv_form compressed", "cat")]
    [InlineData("prime256v1", "-param_enc explicit", "cat")]
    [InlineData("prime256v1", "-param_enc explicit", "openssl pkey")]
    [InlineData("prime256v1", "-no_public", "cat")]
    public async Task A_key_signs_and_verifies_and_has_the_fingerprint_that_openssl_computes(string curve, string options, string wrap)
    {
        var script = $"""
            openssl ecparam -name {curve} -genkey | openssl ec {options} 2> /dev/null | {wrap} > key.pem
            openssl pkey -in key.pem -pubout -out key.pub
            openssl pkey -in key.pem -pubout -outform DER -out key.der
            """;
        Require.Program("openssl");
        using var openssl = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = _folder })!;
        await openssl.WaitForExitAsync(TestContext.Current.CancellationToken);
        var expected = Convert.ToHexStringLower(SHA256.HashData(Read("key.der")))[..32];
        var path = TestPackage.Make(_folder, "1.0.0");

        var trusted = PackageSignature.ReadPublicKey(Read("key.pub"));
        using var key = PackageSignature.ReadPrivateKey(Read("key.pem"), out var publicKey);
        PackageWriter.Sign(path, key);

        using var package = PackageReader.Open(path);
        Assert.True(PackageSignature.IsSignedBy(package, trusted));
        Assert.Equal((expected, expected), (PackageSignature.Fingerprint(trusted), PackageSignature.Fingerprint(publicKey)));
        Assert.True(PackageSignature.IsSameKey(trusted, key.ExportSubjectPublicKeyInfo())); // As released versions stored it.
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private byte[] Read(string file) => File.ReadAllBytes(Path.Combine(_folder, file));
}
