using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>The key that authenticated a request.</summary>
/// <param name="Name">Empty when authentication is disabled.</param>
/// <param name="IsValid">False once the key is deleted or, for a caller without a key, once authentication is enabled.</param>
internal sealed record Caller(string Name, bool IsReadOnly, Func<bool> IsValid)
{
    public static Caller Of(HttpContext context) => context.Features.GetRequiredFeature<Caller>();

    public void RequireFullKey(string what)
    {
        if (IsReadOnly)
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, $"{what} requires a full API key; key '{Name}' is read-only");
        }
    }
}
