namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>The signer of a package. A signature does not contain its key, so only a known key can identify the signer.</summary>
/// <param name="Name">The name of the key that verifies the signature; null when no known key does.</param>
public sealed record PackageSigner(bool IsSigned, string? Name)
{
    public static PackageSigner Of(PackageReader package, IEnumerable<(string Name, byte[] Key)> keys) => package.Signature.IsEmpty
        ? new PackageSigner(IsSigned: false, Name: null)
        : new PackageSigner(IsSigned: true, keys.FirstOrDefault(key => PackageSignature.IsSignedBy(package, key.Key)).Name);

    public override string ToString() => Name ?? (IsSigned ? "unknown (no trusted key verifies the signature)" : "none (not signed)");
}
