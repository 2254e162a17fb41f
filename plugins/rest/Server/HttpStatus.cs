using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>Maps errno values to HTTP status codes.</summary>
internal static class HttpStatus
{
    /// <summary>ECANCELED with output is a result that <c>fail_on</c> rejects. Without output, the command was interrupted.</summary>
    public static int OfReply(CommandReply reply) =>
        reply is { Code: -ErrorCode.Canceled, Output.Length: > 0 } ? StatusCodes.Status422UnprocessableEntity : OfErrno(reply.Code);

    public static int OfErrno(int errno) => Math.Abs(errno) switch
    {
        0 => StatusCodes.Status200OK,
        ErrorCode.Invalid => StatusCodes.Status400BadRequest,
        ErrorCode.PermissionDenied or ErrorCode.AccessDenied => StatusCodes.Status403Forbidden,
        ErrorCode.NotFound => StatusCodes.Status404NotFound,
        ErrorCode.Exists or ErrorCode.Busy => StatusCodes.Status409Conflict,
        ErrorCode.NotSupported => StatusCodes.Status501NotImplemented,
        ErrorCode.TryAgain => StatusCodes.Status503ServiceUnavailable,
        ErrorCode.TimedOut => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status500InternalServerError,
    };
}
