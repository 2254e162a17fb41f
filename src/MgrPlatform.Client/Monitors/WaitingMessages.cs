using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Client.Monitors;

/// <summary>A daemon's messages that wait for a session.</summary>
internal sealed class WaitingMessages(int limit)
{
    private List<Message> _messages = [];

    public void Add(Message message, bool replacesEarlier)
    {
        if (replacesEarlier)
        {
            _messages.RemoveAll(earlier => earlier.Kind.Type == message.Kind.Type);
        }

        if (_messages.Count >= limit)
        {
            _messages.RemoveAt(0); // These messages report state, so the oldest matters least.
        }

        _messages.Add(message);
    }

    public List<Message> TakeAll()
    {
        var taken = _messages;
        _messages = [];
        return taken;
    }
}
