using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Events;

/// <summary>Delivers notifications to all listeners. A slow listener loses its oldest events and is notified of how many.</summary>
internal sealed class EventHub
{
    private const int MaxListeners = 64;
    private const int MaxReadOnly = 48;
    private const int MaxPerKey = 16;
    private const int MaxWaiting = 256;

    private readonly Lock _gate = new();
    private readonly HashSet<EventListener> _listeners = [];
    private long _lastId;

    /// <summary>Adds a listener. Dispose it when the client disconnects.</summary>
    /// <param name="types">The types of events to send; empty for all.</param>
    public EventListener Listen(Caller caller, HashSet<string> types)
    {
        lock (_gate)
        {
            if (caller.Name.Length > 0 && _listeners.Count(listener => listener.Caller.Name == caller.Name) >= MaxPerKey)
            {
                throw new ProblemException(
                    StatusCodes.Status429TooManyRequests,
                    $"key '{caller.Name}' has reached the limit of {MaxPerKey} event streams; close one or use another key");
            }

            var readOnly = _listeners.Count(static listener => listener.Caller.IsReadOnly);
            if (_listeners.Count >= MaxListeners || (caller.IsReadOnly && readOnly >= MaxReadOnly))
            {
                throw new ProblemException(
                    StatusCodes.Status503ServiceUnavailable,
                    $"too many event streams (the limit is {MaxListeners}, of which {MaxReadOnly} for read-only keys); retry later");
            }

            var added = new EventListener(caller, types, MaxWaiting, Forget);
            _listeners.Add(added);
            return added;
        }
    }

    /// <summary>Ends the streams of callers that have lost access.</summary>
    public void CloseRevoked()
    {
        lock (_gate)
        {
            foreach (var listener in _listeners.Where(static listener => !listener.Caller.IsValid()).ToList())
            {
                listener.Dispose();
            }
        }
    }

    public void Publish(ModuleNotification notification)
    {
        lock (_gate)
        {
            if (_listeners.Count == 0)
            {
                return;
            }

            var data = new JsonObject
            {
                ["type"] = notification.Type,
                ["id"] = notification.Entry.ValueKind == JsonValueKind.Object ? JsonObject.Create(notification.Entry) : notification.Id,
                ["version"] = notification.Version,
            };
            var text = $"id: {++_lastId}\nevent: {notification.Type}\ndata: {data.ToJsonString()}\n\n";
            foreach (var listener in _listeners)
            {
                listener.Offer(notification.Type, text);
            }
        }
    }

    private void Forget(EventListener listener)
    {
        lock (_gate)
        {
            _listeners.Remove(listener);
        }
    }
}
