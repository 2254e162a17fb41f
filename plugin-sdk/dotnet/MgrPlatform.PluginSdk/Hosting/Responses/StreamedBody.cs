using System.IO.Pipes;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Hosting.Responses;

/// <summary>The body of a response that is still being written when its status and headers are sent.</summary>
/// <param name="Pipe">It is not completed yet.</param>
/// <param name="Writing">Completes when the whole body is in the pipe.</param>
internal sealed record StreamedBody(BodyPipe Pipe, Task Writing)
{
    /// <summary>The member <c>file</c> of the result, with which the host serves ranges.</summary>
    public JsonObject? File { get; private init; }

    /// <summary>Sends a stream from its current position, and disposes it.</summary>
    /// <exception cref="InvalidOperationException">A client would take a missing or partial body for a complete one.</exception>
    public static StreamedBody Of(Stream source)
    {
        if (FindMistake(source) is { } mistake)
        {
            source.Dispose();
            throw new InvalidOperationException($"a route has returned {mistake}");
        }

        var pipe = new BodyPipe();

        // Files in /proc and devices report the length 0, whatever they contain.
        var file = source.CanSeek && source.Length > 0 ? new JsonObject { ["size"] = source.Length - source.Position } : null;
        if (file is not null && source is FileStream stored)
        {
            file["modified_ms"] = (System.IO.File.GetLastWriteTimeUtc(stored.SafeFileHandle) - DateTime.UnixEpoch).TotalMilliseconds;
        }

        return new StreamedBody(pipe, CopyAsync(source, pipe)) { File = file };
    }

    private static string? FindMistake(Stream source) => source switch
    {
        PipeStream or NetworkStream or FileStream { CanSeek: false, CanRead: true } =>
            "a pipe or socket, which also ends when its writer fails; copy it in the callback of Results.Stream, and throw on a failure",
        { CanSeek: true, Length: > 0 } when source.Position >= source.Length => "a stream that is at its end; set its Position to 0 first",
        _ => null,
    };

    private static async Task CopyAsync(Stream source, BodyPipe pipe)
    {
        await using (source.ConfigureAwait(false))
        {
            await pipe.WaitForCreditAsync(1, CancellationToken.None).ConfigureAwait(false);
            if (pipe.Range is { Offset: > 0 and var offset })
            {
                source.Seek(offset, SeekOrigin.Current);
            }

            await pipe.CopyFromAsync(source, pipe.Range?.Length ?? long.MaxValue, pipe.Aborted).ConfigureAwait(false);
        }
    }
}
