using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The input of <c>osd new -i</c>: an OSD's cephx key, the secrets of its encrypted disk, and its device class.</summary>
/// <param name="Cephx">The key with which the OSD authenticates.</param>
/// <param name="Lockbox">The cephx key with which the OSD's host fetches <paramref name="Dmcrypt"/>.</param>
/// <param name="Dmcrypt">The key that unlocks the disk.</param>
internal sealed record OsdSecrets(string? Cephx, string? Lockbox, string? Dmcrypt, string? DeviceClass)
{
    private static readonly OsdSecrets None = new(null, null, null, null);

    /// <param name="input">A JSON object, or empty for no secrets. Error messages never quote it.</param>
    public static OsdSecrets Read(ReadOnlyMemory<byte> input)
    {
        if (input.IsEmpty)
        {
            return None;
        }

        OsdSecrets secrets;
        try
        {
            using var document = JsonDocument.Parse(input);
            if (document.RootElement.ValueKind != JsonValueKind.Object
                || document.RootElement.EnumerateObject().Any(static member => member.Value.ValueKind != JsonValueKind.String))
            {
                throw new CommandException(Errno.Invalid, "invalid secrets: expected a JSON object whose values are strings");
            }

            secrets = new OsdSecrets(
                Find(document, "cephx_secret"),
                Find(document, "cephx_lockbox_secret"),
                Find(document, "dmcrypt_key"),
                Find(document, "crush_device_class"));
        }
        // InvalidOperationException means that a string is not valid Unicode.
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            var line = error is JsonException { LineNumber: { } number } ? $"; syntax error in line {number + 1}" : "";
            throw new CommandException(Errno.Invalid, $"invalid secrets: expected a JSON object{line}");
        }

        if (secrets.Cephx is null && (secrets.Lockbox ?? secrets.Dmcrypt) is not null)
        {
            throw new CommandException(Errno.Invalid, "requires a cephx secret.");
        }

        return (secrets.Lockbox is null) == (secrets.Dmcrypt is null)
            ? secrets
            : throw new CommandException(Errno.Invalid, "requires both a cephx lockbox secret and a dm-crypt key.");
    }

    private static string? Find(JsonDocument document, string name) =>
        document.RootElement.TryGetProperty(name, out var value) ? value.GetString() : null;
}
