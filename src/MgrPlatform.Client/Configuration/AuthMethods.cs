using MgrPlatform.Commands;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Client.Configuration;

/// <summary>Parses <c>auth_client_required</c> and similar options, whose values look like <c>cephx, none</c>.</summary>
public static class AuthMethods
{
    /// <exception cref="ClientException">The list is empty or contains an unsupported method.</exception>
    public static IReadOnlyList<AuthMethod> Read(CephConfiguration configuration, string option)
    {
        // The pre-Bobtail option auth_supported overrides all three auth_*_required options.
        var name = configuration.IsSet("auth_supported") ? "auth_supported" : option;
        AuthMethod[] methods =
        [
            .. (configuration.Find(name) ?? "").Split([' ', ',', ';', '\t'], StringSplitOptions.RemoveEmptyEntries)
                .Select(word => word switch
                {
                    "cephx" => AuthMethod.Cephx,
                    "none" => AuthMethod.None,
                    _ => throw new ClientException(Errno.NotSupported, $"{name}: \"{word}\" is not supported; use cephx or none"),
                })
                .Distinct(),
        ];
        return methods.Length > 0 ? methods : throw new ClientException(Errno.Invalid, $"{name} is empty; use cephx or none");
    }
}
