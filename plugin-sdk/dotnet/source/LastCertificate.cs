using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins;

/// <summary>
/// The last usable content of the operator's certificate and key files. The manager reloads a sandboxed module as soon as one of them
/// is replaced, so the next run needs this until the other one matches. Thread-safe.
/// </summary>
internal sealed class LastCertificate
{
    private volatile Entry? _entry;

    public void Remember(CertificateFiles files, CertificatePem pem) => _entry = new(files.Certificate, files.Key, new(pem.Chain, pem.Key));

    /// <summary>Null if none was loaded from files with these names. It has no CAs for clients, which must always be current.</summary>
    public CertificatePem? Find(CertificateFiles files) =>
        _entry is { } entry && entry.CertificateFile == files.Certificate && entry.KeyFile == files.Key ? entry.Pem : null;

    public JsonNode? Export() => _entry is { } entry
        ? new JsonObject
        {
            ["crt_file"] = entry.CertificateFile, ["key_file"] = entry.KeyFile, ["chain"] = entry.Pem.Chain, ["key"] = entry.Pem.Key,
        }
        : null;

    /// <summary>Ignores a state of another shape, which another version of the module may export.</summary>
    public void Import(JsonNode state)
    {
        if ((Text("crt_file"), Text("key_file"), Text("chain"), Text("key")) is ({ } certificateFile, { } keyFile, { } chain, { } key))
        {
            _entry = new(certificateFile, keyFile, new(chain, key));
        }

        string? Text(string name) => (state as JsonObject)?[name] is JsonValue value && value.TryGetValue(out string? text) ? text : null;
    }

    private sealed record Entry(string CertificateFile, string KeyFile, CertificatePem Pem);
}
