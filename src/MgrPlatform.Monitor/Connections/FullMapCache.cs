using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// Caches the encoded message with the newest full OSD map, which every new client requests and which can be several megabytes.
/// Clients with the same features share one encoding. Only the monitor's loop uses this class.
/// </summary>
internal sealed class FullMapCache
{
    private const int MaxFeatureSets = 4;

    private readonly Dictionary<Features, ReadOnlyMemory<byte>> _encoded = [];
    private (uint Oldest, uint Newest) _epochs;

    /// <summary>Returns the encoded front segment, or null if the message is not just the newest full map.</summary>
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
