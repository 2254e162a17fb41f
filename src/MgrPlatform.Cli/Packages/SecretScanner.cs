using System.Formats.Asn1;
using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.Wire.Cephx;

namespace MgrPlatform.Cli.Packages;

/// <summary>Recognizes Ceph keys and private keys by their content. A PEM header alone is not a key: parsers contain it.</summary>
internal static partial class SecretScanner
{
    private const int ChunkLength = 1 << 20;
    private const int Overlap = 8 << 10;
    private const int MaxKeyFileSize = 64 << 10;
    private const string CephKey = "a Ceph key";
    private const string PrivateKey = "a private key";

    /// <summary>The OID 1.2.840.113549.1.12.10.1, without its last number, which is the type of a PKCS #12 bag.</summary>
    private static ReadOnlySpan<byte> BagType => [0x06, 0x0b, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x0c, 0x0a, 0x01];

    /// <summary>Scans a file that the author wrote.</summary>
    /// <returns>The kind of secret that the file contains; null if it has none.</returns>
    public static string? Find(string path)
    {
        if (IsSmall(path) && IsBinaryPrivateKey(File.ReadAllBytes(path)))
        {
            return PrivateKey;
        }

        foreach (var text in Chunks(path))
        {
            if (text.StartsWith("\u007fELF", StringComparison.Ordinal))
            {
                return null; // Compiled crypto libraries carry keys for their self-tests.
            }

            if (HasCephKey(text))
            {
                return CephKey;
            }

            if (ArmoredKey().IsMatch(text) || (text.Contains("\"kty\"", StringComparison.Ordinal) && JsonWebKeySecret().IsMatch(text)))
            {
                return PrivateKey;
            }
        }

        return null;
    }

    /// <summary>Scans a file of a third-party library. Libraries ship published sample keys, so only a Ceph keyring counts.</summary>
    /// <inheritdoc cref="Find"/>
    public static string? FindInLibrary(string path) =>
        IsSmall(path) && Chunks(path).Any(static text => KeyringStart().IsMatch(text) && HasCephKey(text)) ? CephKey : null;

    private static bool IsSmall(string path) => new FileInfo(path).Length is > 0 and <= MaxKeyFileSize;

    /// <summary>Reads the file as overlapping chunks of text. A byte order mark selects the encoding.</summary>
    private static IEnumerable<string> Chunks(string path)
    {
        var buffer = new char[Math.Clamp(new FileInfo(path).Length, 1, ChunkLength)];
        using var reader = new StreamReader(path, Encoding.Latin1);
        var text = "";
        while (reader.ReadBlock(buffer) is > 0 and var count)
        {
            text = string.Concat(text.AsSpan(Math.Max(0, text.Length - Overlap)), buffer.AsSpan(0, count));
            yield return text;
        }
    }

    private static bool HasCephKey(string text) =>
        CephKeyCandidate().Matches(text).Any(static candidate => CephxKey.TryParse(candidate.Value, out _));

    private static bool IsBinaryPrivateKey(byte[] file)
    {
        try
        {
            var key = new AsnReader(file, AsnEncodingRules.BER).ReadSequence();
            List<UniversalTagNumber> fields = [];
            for (; key.HasData; key.ReadEncodedValue())
            {
                fields.Add((UniversalTagNumber)key.PeekTag().TagValue);
            }

            return fields switch
            {
                [UniversalTagNumber.Integer, UniversalTagNumber.Sequence, UniversalTagNumber.OctetString, ..] => true, // PKCS #8
                [UniversalTagNumber.Integer, UniversalTagNumber.OctetString, ..] => true, // SEC 1
                [UniversalTagNumber.Integer, UniversalTagNumber.Sequence, ..] => HasBag(1) || HasBag(2), // PKCS #12
                _ => fields.Count >= 6 && fields.TrueForAll(static field => field == UniversalTagNumber.Integer), // RSA, DSA
            };
        }
        catch (AsnContentException)
        {
            return false;
        }

        bool HasBag(byte type) => file.AsSpan().IndexOf((ReadOnlySpan<byte>)[.. BagType, type]) >= 0;
    }

    [GeneratedRegex("A[Qg][A-D][A-Za-z0-9+/]{35}(==|[A-Za-z0-9+/]{21}=)")]
    private static partial Regex CephKeyCandidate();

    [GeneratedRegex(@"\A(?>\s+|[#;].*)*\[[^\]\n]+\]")]
    private static partial Regex KeyringStart();

    // Between the header and the key there may be header fields, and the quotes and escapes of a string in source code.
    [GeneratedRegex(
        """
        BEGIN\ [A-Z0-9\ ]{0,30}PRIVATE\ KEY(\ BLOCK)?\ ?-{4,5}
            (?>[\s"'`+,\#]{1,200} | \\[rn]? | [A-Z][A-Za-z-]{1,20}:\ [^\n\\]{0,200}){0,20} [A-Za-z0-9+/]{48}
        | Private-Lines:\ [0-9]+\s+[A-Za-z0-9+/]{40}
        | AGE-SECRET-KEY-1[A-Z0-9]{58}
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ArmoredKey();

    [GeneratedRegex("\"d\"\\s*:\\s*\"[A-Za-z0-9_-]{40}")]
    private static partial Regex JsonWebKeySecret();
}
