namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>A node of a flow network. <see cref="Saturate"/> is Dinic's algorithm.</summary>
internal sealed class FlowNode
{
    private readonly List<Edge> _edges = [];
    private int _distance;
    private int _nextEdge;

    /// <summary>Adds an edge. There may be several between two nodes.</summary>
    public void Connect(FlowNode target, long capacity)
    {
        var forward = new Edge(target) { Capacity = capacity };
        forward.Reverse = new Edge(this) { Reverse = forward };
        _edges.Add(forward);
        target._edges.Add(forward.Reverse);
    }

    /// <summary>Sends as much more as possible from this node to the sink.</summary>
    /// <param name="reachable">The nodes to which still more could flow.</param>
    /// <returns>The added flow.</returns>
    public long Saturate(FlowNode sink, out HashSet<FlowNode> reachable)
    {
        long total = 0;
        for (reachable = MeasureDistances(); reachable.Contains(sink); reachable = MeasureDistances())
        {
            total += Push(sink, long.MaxValue);
        }

        return total;
    }

    private HashSet<FlowNode> MeasureDistances()
    {
        HashSet<FlowNode> seen = [this];
        Queue<FlowNode> queue = new(seen);
        while (queue.TryDequeue(out var node))
        {
            node._nextEdge = 0;
            foreach (var edge in node._edges)
            {
                if (edge.Capacity > 0 && seen.Add(edge.Target))
                {
                    edge.Target._distance = node._distance + 1;
                    queue.Enqueue(edge.Target);
                }
            }
        }

        return seen;
    }

    private long Push(FlowNode sink, long offered)
    {
        var left = this == sink ? 0 : offered;
        while (left > 0 && _nextEdge < _edges.Count)
        {
            var edge = _edges[_nextEdge];
            if (edge.Capacity > 0 && edge.Target._distance == _distance + 1)
            {
                var flow = edge.Target.Push(sink, Math.Min(left, edge.Capacity));
                edge.Capacity -= flow;
                edge.Reverse.Capacity += flow;
                left -= flow;
            }

            _nextEdge += left > 0 ? 1 : 0;
        }

        return offered - left;
    }

    private sealed class Edge(FlowNode target)
    {
        public FlowNode Target { get; } = target;

        public long Capacity { get; set; }

        public Edge Reverse { get; set; } = null!;
    }
}
