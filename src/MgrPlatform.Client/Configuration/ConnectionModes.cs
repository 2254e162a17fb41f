using MgrPlatform.Commands;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Client.Configuration;

/// <summary>Parses the <c>ms_*_mode</c> options, whose values look like <c>secure crc</c>.</summary>
public static class ConnectionModes
{
    /// <exception cref="ClientException">The list contains an unknown mode.</exception>
    public static IReadOnlyList<ConnectionMode> Read(CephConfiguration configuration, string option) =>
    [
        .. (configuration.Find(option) ?? "").Split([' ', ',', ';', '\t'], StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word switch
            {
                "secure" => ConnectionMode.Secure,
                "crc" => ConnectionMode.Crc,
                _ => throw new ClientException(Errno.Invalid, $"{option}: \"{word}\" is not a connection mode; use secure or crc"),
            })
            .Distinct(),
    ];
}
