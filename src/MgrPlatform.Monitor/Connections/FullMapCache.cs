using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// Every new client asks for the newest full OSD map, which can have megabytes. Clients with the same features share one encoded
/// message, so the map is neither copied nor converted for each. Only the monitor's loop uses this class.
/// </summary>
internal sealed class FullMapCache
{
    private const int MaxFeatureSets = 4;

    private readonly Dictionary<Features, ReadOnlyMemory<byte>> _encoded = [];
    private (uint Oldest, uint Newest) _epochs;

    /// <summary>Returns the front segment, or null for any other message.</summary>
    public ReadOnlyMemory<byte>? Encode(Message message, Features features)
    {
        if (message is not MOSDMap { Incrementals.Count: 0, Maps.Count: 1 } maps || !maps.Maps.ContainsKey(maps.Newest))
        {
            return null;
        }

        if (_epochs != (maps.Oldest, maps.Newest))
        {
            _epochs = (maps.Oldest, maps.Newest);
            _encoded.Clear();
        }

        if (!_encoded.TryGetValue(features, out var shared))
        {
            if (_encoded.Count == MaxFeatureSets)
            {
                _encoded.Clear();
            }

            _encoded[features] = shared = MessageCodec.EncodeFrontToSend(maps, features);
        }

        return shared;
    }
}
