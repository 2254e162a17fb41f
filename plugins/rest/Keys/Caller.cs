using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Whose key a request has brought.</summary>
/// <param name="Name">Empty when no key is asked for.</param>
internal sealed record Caller(string Name, bool IsReadOnly)
{
    public static Caller Of(HttpContext context) => context.Features.GetRequiredFeature<Caller>();

    public void RequireFullKey(string what)
    {
        if (IsReadOnly)
        {
            throw new ProblemException(StatusCodes.Status403Forbidden, $"{what} may show secrets, and needs a full key");
        }
    }
}
