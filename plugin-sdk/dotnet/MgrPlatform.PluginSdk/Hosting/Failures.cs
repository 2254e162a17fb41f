using System.Diagnostics;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Exceptions of module code as the protocol reports them.</summary>
internal static class Failures
{
    /// <summary>The host's explanation of a full heap, with the limit and how to raise it.</summary>
    private static readonly string? HeapExhausted = Environment.GetEnvironmentVariable("MGRP_HEAP_EXHAUSTED");

    public static ModuleCallException ToCallException(Exception error, CancellationToken cancellationToken)
    {
        if (error is OperationCanceledException)
        {
            return cancellationToken.IsCancellationRequested
                ? new ModuleCallException(-ErrorCode.Canceled, "the request was cancelled")
                : new ModuleCallException(-ErrorCode.TimedOut, "the module did not finish in time", Traceback(error));
        }

        if (error is CommandException refused)
        {
            return new ModuleCallException(refused.Errno, refused.Message);
        }

        var (file, line) = Place(error);
        return new ModuleCallException(-ErrorCode.Invalid, Summarize(error), Traceback(error)) { File = file, Line = line };
    }

    /// <summary>Adds the stack trace to an error that has none, for a handler that cannot pass it on as its reply.</summary>
    /// <returns>Null for any other exception.</returns>
    public static ModuleCallException? WithTrace(Exception error) => error switch
    {
        CommandException refused => new(refused.Errno, refused.Message, Traceback(error)),
        ModuleCallException { Traceback: null, Errno: not -ErrorCode.Canceled } failed =>
            new(failed.Errno, failed.Message, Traceback(error)),
        _ => null,
    };

    public static string Summarize(Exception error) =>
        Describe(error, static it => $"{it.GetType().Name}: {(IsHeapExhausted(it) ? HeapExhausted : it.Message)}");

    public static string Traceback(Exception error) =>
        Describe(error, static it => IsHeapExhausted(it) ? $"{it}\n{HeapExhausted}" : it.ToString());

    private static bool IsHeapExhausted(Exception error) => HeapExhausted is not null && error.GetBaseException() is OutOfMemoryException;

    /// <summary>Describing runs the module's code and opens symbol files. If that fails, the failure must still be reported.</summary>
    private static string Describe(Exception error, Func<Exception, string> describe)
    {
        try
        {
            return describe(error);
        }
        catch (Exception)
        {
            return error.GetType().Name;
        }
    }

    /// <summary>Where the plugin's own code failed, when its symbols lie beside it.</summary>
    private static (string? File, int? Line) Place(Exception error)
    {
        foreach (var frame in new StackTrace(error, fNeedFileInfo: true).GetFrames())
        {
            if (frame.GetFileName() is { Length: > 0 } file && frame.GetMethod()?.DeclaringType?.Assembly != typeof(Failures).Assembly)
            {
                return (file, frame.GetFileLineNumber());
            }
        }

        return error.InnerException is { } inner ? Place(inner) : (null, null);
    }
}
