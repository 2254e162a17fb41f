using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>One allowed request in the run that handles it, from the call of its handler to the end of its response.</summary>
internal sealed class RouteExchange(
    HostEnvironment env, StreamLimits limits, ModuleAgent agent, ModuleRun run, ForwardedRequest request, RouteMatch match)
{
    // For a module whose commands have no deadline. Every wait must end.
    private static readonly TimeSpan MaxIdleLimit = TimeSpan.FromHours(1);

    private readonly HandlerName _handler = new("route", match.Route.Name) { Requested = match.Mounted?.Describe(agent.Secrets.Apply) };
    private RouteTransfer? _transfer;

    /// <summary>Throws if changes for this request were held back by observe mode.</summary>
    public Action? ThrowIfHeld { get; init; }

    /// <summary>Gets each part of the request's stream.</summary>
    public Action<ReadOnlyMemory<byte>>? InspectPart { get; init; }

    /// <summary>A handler that may take longer for a whole response may also take longer for the next part of one.</summary>
    public static TimeSpan IdleLimitOf(ModuleRun run, ModuleHostOptions options) => run.Limits switch
    {
        { HasDeadline: false } => MaxIdleLimit,
        { CommandDeadline: var deadline } => deadline > options.StreamIdleTime ? deadline : options.StreamIdleTime,
    };

    /// <summary>Most requests to a mount are short. They keep their deadline, and do not count as streams.</summary>
    public static bool TakesStream(ModuleRun run, RouteDeclaration route, ForwardedRequest request) =>
        route.MaxBodyBytes is not null && run.Runner.TakesStreams && (route.Mount is null || request.Body.Pipe is not null);

    /// <param name="activity">It is disposed when the module no longer works on the request.</param>
    /// <returns>The response, whose body is short or a stream.</returns>
    public async Task<RouteReply> RunAsync(IDisposable activity, CancellationToken cancellationToken)
    {
        RouteReply? reply = null;
        var isStreaming = false;
        try
        {
            reply = await CallAsync(cancellationToken);
            ThrowIfHeld?.Invoke();
            if (reply.Body.Pipe is null)
            {
                return reply.Length <= MessageBody.MaxWholeBytes ? reply : SendLarge(reply);
            }

            if (_transfer is null && Refuse(reply, limits.RefuseStream) is { } refusal)
            {
                return refusal;
            }

            _ = FollowAsync(_transfer ?? BeginTransfer(), reply, activity);
            isStreaming = true;
            return reply;
        }
        catch (ModuleCallException error)
        {
            reply?.Body.Dispose();

            // A handler that gets an error for a held change usually throws, and its caller would not learn the cause.
            if (error.Errno == -Errno.InputOutput)
            {
                ThrowIfHeld?.Invoke();
            }

            throw;
        }
        finally
        {
            if (!isStreaming)
            {
                _transfer?.End();
                activity.Dispose();
            }
        }
    }

    private async Task<RouteReply> CallAsync(CancellationToken cancellationToken)
    {
        var call = new QueuedCall(_handler.Kind, _handler.Name, writer =>
        {
            request.Write(writer, match);
            OuterTransactions.Write(writer, OuterTransactions.Read(request.Parameters));
        })
        {
            Body = request.Body, TakesStream = TakesStream(run, match.Route, request), IsForApplication = match.Mounted is not null,
            Requested = _handler.Requested,
        };
        if (!call.TakesStream)
        {
            return Read(await run.CallAsync(call, cancellationToken));
        }

        var (transfer, maxLength) = (_transfer = BeginTransfer(), match.Route.MaxBodyBytes!.Value);
        if (request.Body.Pipe is { } pipe)
        {
            _ = transfer.FollowRequestAsync(pipe, request.Length, maxLength, InspectPart);
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(transfer.Aborted, cancellationToken);
        var outcome = await run.CallAsync(call, either.Token);

        // Whatever the handler has returned, it has not seen the whole request.
        if (transfer.Failure is not { } failure)
        {
            return Read(outcome);
        }

        outcome.Body?.Dispose();
        if (failure.Errno == -Errno.TimedOut)
        {
            run.Failures.ReportTimeout(_handler, $"the {_handler} was aborted: {failure.Message}");
        }
        else
        {
            agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"a request to the {_handler} was aborted: {failure.Message}");
        }

        // A reload gives a response and not an error, because 'rest' hides the text of that error from a module's keys.
        var message = $"the request was aborted: {failure.Message}";
        return failure.Errno switch
        {
            -Errno.TooLong => RouteProblems.TooLarge(match.Route, maxLength),
            -Errno.TryAgain => RouteProblems.RetryLater(503, message),
            _ => throw new ModuleCallException(failure.Errno, message),
        };
    }

    /// <summary>The details of a failure go to the module's log, and not to the HTTP client.</summary>
    private RouteReply Read(CallOutcome outcome)
    {
        if (outcome is { HasThrown: false, Failure: { Code: -Errno.TryAgain or -Errno.TimedOut } busy })
        {
            throw new ModuleCallException(busy.Code, agent.AdaptHints(busy.Status));
        }

        RouteReply? reply = null;
        try
        {
            if (outcome.Failure is null)
            {
                var read = RouteReply.Read(outcome.Response, outcome.Body, Warn, isFromApplication: match.Mounted is not null);
                match.Mounted?.ResolveUrls(read.Headers);
                return reply = FileRanges.Apply(read, outcome.Response, request);
            }
        }
        catch (FormatException error)
        {
            run.Failures.Report(_handler, $"its response is invalid: {error.Message}");
        }
        finally
        {
            if (reply?.Body != outcome.Body)
            {
                outcome.Body?.Dispose();
            }
        }

        throw new ModuleCallException(
            -Errno.InputOutput, agent.AdaptHints($"the {_handler} of module '{agent.Name}' failed; see 'ceph module logs {agent.Name}'"));
    }

    private void Warn(string text) => agent.Log.Write(LogLevel.Warning, ModuleLog.ProtocolSource, $"the {_handler} {text}");

    private RouteTransfer BeginTransfer() => new(run, IdleLimitOf(run, env.Options), env.Time, limits.AddStream(request));

    /// <summary>
    /// Only a read can be refused after its handler has run. For a change, a client would take that for a failure, so the limit is
    /// checked before the route's next call instead.
    /// </summary>
    private RouteReply? Refuse(RouteReply reply, Func<ForwardedRequest, RouteReply?> check)
    {
        limits.Remember(match.Route, check);
        if (request.Method is not ("GET" or "HEAD") || check(request) is not { } refusal)
        {
            return null;
        }

        reply.Body.Dispose();
        return refusal;
    }

    private async Task FollowAsync(RouteTransfer transfer, RouteReply reply, IDisposable activity)
    {
        using (activity)
        {
            await transfer.FollowResponseAsync(reply, ThrowIfHeld);
        }

        switch (reply.Body.Pipe!.Failure)
        {
            case { Traceback: { } trace } failed when transfer.Failure is null:
                run.Failures.Report(_handler, failed.Message, $"{trace}\n{run.Runner.Confinement?.Diagnose(trace)}".TrimEnd());
                break;
            case { Errno: not -Errno.Canceled } aborted:
                agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"a response of the {_handler} was aborted: {aborted.Message}");
                break;
            default:
                break;
        }
    }

    /// <summary>The host has the whole body, so neither a reload nor a crash of the module cuts this stream.</summary>
    private RouteReply SendLarge(RouteReply whole)
    {
        if (Refuse(whole, limits.RefuseLargeResponse) is { } refusal)
        {
            return refusal;
        }

        var reply = whole with { Body = new MessageBody { Pipe = new BodyPipe() } };
        var release = limits.AddLargeResponse(request, whole.Length!.Value);
        _ = new RouteTransfer(run: null, IdleLimitOf(run, env.Options), env.Time, release).FollowResponseAsync(reply, check: null);
        _ = WholeBodies.WriteAsync(whole.Body, reply.Body.Pipe);
        return reply;
    }
}
