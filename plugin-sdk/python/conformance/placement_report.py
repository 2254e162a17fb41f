"""The output of `conformance placement`."""

from typing import Any, Dict

from mgrp import PreviewOsd, ProposedFix, placement_model


def placement_report() -> Dict[str, Any]:
    model = placement_model()
    osd, bucket, pool, pg = model.osds[0], model.buckets["a"], model.pools["ec"], model.pgs[1]
    result = model.what_if(out=[7], reweights={3: 0.5}, rules={"ec": "two"}, mapped={pg.id: pg.crush},
                           acting={"1.1": [2]}, crush=["reweight osd.3 1"])
    assessment = model.assess("osd out 7", rebuilds=True)
    [review] = model.review_fixes([ProposedFix("osd in 0", "OUT", restores_io=True, upmaps={"1.0": [0, 1]})], thorough=True)
    needs = pool.needs
    assert needs and needs.shortage
    preview = model.preview("osd down 7", input=b"\1", new_osds=[PreviewOsd(9, 1.5, {"host": "b"})], osd_usage=True,
                            host="a", variables={"osdId": "7"}, prompts=True)
    move = result.moves[0]
    return {
        "model": [model.epoch, model.is_complete],
        "osd": [osd.is_up, osd.is_in, osd.reweight, osd.crush_weight, osd.device_class, osd.location["host"],
                osd.size, osd.used, osd.projected],
        "bucket": [bucket.type, bucket.crush_weight, bucket.osds],
        "pool": [pool.id, pool.size, pool.min_size, pool.data_shards, pool.is_erasure, pool.rule, model.pools["other"].unsupported],
        "pg": [pg.id, pg.state, pg.shard_bytes, pg.crush, pg.up, pg.acting, pg.is_moving],
        "targets": [[each.targets(position) for position in range(each.pool.size)] for each in model.pgs],
        "planned": [model.pgs[0].can_move(1, 1), model.pgs[0].can_move(1, 1, [3, 2, 4, 5])],
        "assessment": [assessment["verdict"], model.statistics_error, model.nearfull_ratio, model.backfillfull_ratio, model.full_ratio],
        "review": [review.is_accepted, review.effect, review.remedy, review.should_retry, review.moves_data,
                   review.bytes_moved, review.risks],
        "needs": [needs.can_rebuild, needs.levels[0].max_shards, needs.levels[0].weights,
                  needs.shortage.device_class, needs.shortage.excluded],
        "preview": [
            preview.complete, preview.bytes_cancelled, preview.reasons[0].remedy, preview.steps[0].is_simulated,
            preview.after.free, preview.after.space[0].usable_balanced, preview.after.failures[0].stopped_pgs,
            preview.steps[0].meaning, preview.osd_usage and preview.osd_usage[0].is_up,
        ],
        "copies": [[each.serves_io, each.copies] for each in model.pgs[:3]],
        "usage": [osd.fixed, osd.undeleted, osd.pg_count, osd.undeleted_pgs, osd.max_pgs, osd.is_drained, pg.objects_to_copy,
                  pool.free, result.free["ec"]],
        "result": [[move.pg, move.source, move.target, move.bytes], result.moved_bytes, result.projected[0], result.mapped["1.0"],
                   result.dropped_upmaps["1.1"], result.refused["1.2"], result.inactive, result.commands],
    }
