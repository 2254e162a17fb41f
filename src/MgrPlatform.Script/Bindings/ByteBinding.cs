using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Jint;
using Jint.Runtime;

namespace MgrPlatform.Script.Bindings;

/// <summary>Encodings and hashes.</summary>
internal static class ByteBinding
{
    public static void AddTo(NativeModule native)
    {
        native.Function("encode", args => native.Buffer(Encode(args[0].ToString(), args[1].ToString().ToLowerInvariant())));
        native.Function("decode", static args => Decode(NativeModule.Bytes(args[0]), args[1].ToString().ToLowerInvariant()));
        native.Function("byteLength", static args => Encoding.UTF8.GetByteCount(args[0].ToString()));
        native.Function("isUtf8", static args => Utf8.IsValid(NativeModule.Bytes(args[0])));
        native.Action("fill", static args => Fill(NativeModule.Bytes(args[0]), NativeModule.Bytes(args[1])));
        native.Action("random", static args => RandomNumberGenerator.Fill(NativeModule.Bytes(args[0])));
        native.Function("sameBytes", static args =>
            CryptographicOperations.FixedTimeEquals(NativeModule.Bytes(args.At(0)), NativeModule.Bytes(args.At(1))));
        native.Function("hash", args =>
        {
            var algorithm = new HashAlgorithmName(args[0].ToString().ToUpperInvariant());
            return native.Buffer(args.At(2).IsUndefined()
                ? CryptographicOperations.HashData(algorithm, NativeModule.Bytes(args[1]))
                : CryptographicOperations.HmacData(algorithm, NativeModule.Bytes(args[2]), NativeModule.Bytes(args[1])));
        });
    }

    private static byte[] Encode(string text, string encoding) => encoding switch
    {
        "hex" => Convert.FromHexString(text),
        "base64" or "base64url" => Base64Url.DecodeFromChars(text.Replace('+', '-').Replace('/', '_')),
        _ => Named(encoding).GetBytes(text),
    };

    private static string Decode(ReadOnlySpan<byte> bytes, string encoding) => encoding switch
    {
        "hex" => Convert.ToHexStringLower(bytes),
        "base64" => Convert.ToBase64String(bytes),
        "base64url" => Base64Url.EncodeToString(bytes),
        _ => Named(encoding).GetString(bytes),
    };

    private static Encoding Named(string name) => name switch
    {
        "utf8" or "utf-8" => Encoding.UTF8,
        "latin1" or "binary" or "ascii" => Encoding.Latin1,
        "utf16le" or "utf-16le" or "ucs2" => Encoding.Unicode,
        _ => throw new FormatException($"unknown encoding '{name}'"),
    };

    private static void Fill(Span<byte> bytes, ReadOnlySpan<byte> pattern)
    {
        bytes.Fill(pattern is [var only] ? only : default);
        for (var at = 0; pattern.Length > 1 && at < bytes.Length; at++)
        {
            bytes[at] = pattern[at % pattern.Length];
        }
    }
}
