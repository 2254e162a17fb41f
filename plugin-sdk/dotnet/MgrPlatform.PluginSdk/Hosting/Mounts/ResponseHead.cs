using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>The status and the headers of a mounted application's response, and its callbacks.</summary>
internal sealed class ResponseHead : IHttpResponseFeature
{
    private Stack<(Func<object, Task> Run, object State)>? _starting;
    private Stack<(Func<object, Task> Run, object State)>? _completed;
    private int _status = StatusCodes.Status200OK;

    public int StatusCode
    {
        get => _status;
        set
        {
            RequireNotStarted(nameof(StatusCode));
            _status = value;
        }
    }

    public string? ReasonPhrase { get; set; }

    public IHeaderDictionary Headers { get; set; } = new HeaderDictionary();

    Stream IHttpResponseFeature.Body
    {
        get => throw new NotSupportedException("Use IHttpResponseBodyFeature.");
        set => throw new NotSupportedException("Use IHttpResponseBodyFeature.");
    }

    public bool HasStarted => Result is not null;

    /// <summary>The result of <c>route</c>, once the response has started.</summary>
    public JsonObject? Result { get; private set; }

    /// <summary>The length that the body must have, if the response has started and its head declares one.</summary>
    public long? BodyLength { get; private set; }

    public void OnStarting(Func<object, Task> callback, object state)
    {
        RequireNotStarted(nameof(OnStarting));
        (_starting ??= []).Push((callback, state));
    }

    public void OnCompleted(Func<object, Task> callback, object state) => (_completed ??= []).Push((callback, state));

    /// <summary>Runs the callbacks, and makes the head final. It sends nothing.</summary>
    public async Task StartAsync()
    {
        while (_starting?.TryPop(out var callback) == true)
        {
            await callback.Run(callback.State).ConfigureAwait(false);
        }

        if (!HasStarted)
        {
            Freeze();
        }
    }

    /// <summary>Starts a response that has only a status, in the place of what the application has prepared.</summary>
    public void Replace(int status)
    {
        (_status, Headers, _starting) = (status, new HeaderDictionary(), null);
        Freeze();
    }

    public async Task RunCompletedAsync(Action<Exception> onFailure)
    {
        while (_completed?.TryPop(out var callback) == true)
        {
            try
            {
                await callback.Run(callback.State).ConfigureAwait(false);
            }
            catch (Exception error)
            {
                onFailure(error);
            }
        }
    }

    private void Freeze()
    {
        var headers = new JsonObject();
        foreach (var (name, values) in Headers)
        {
            headers[name.ToLowerInvariant()] = values.Count == 1 ? values.ToString() : string.Join(", ", values.ToArray());
        }

        (Headers as HeaderDictionary)?.IsReadOnly = true;
        BodyLength = _status is 204 or 205 or 304 ? 0 : Headers.ContentLength;
        Result = new JsonObject { ["status"] = _status, ["headers"] = headers };
    }

    private void RequireNotStarted(string member)
    {
        if (HasStarted)
        {
            throw new InvalidOperationException($"{member} cannot be set because the response has already started.");
        }
    }
}
