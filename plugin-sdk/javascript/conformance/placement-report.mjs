/**
 * The output of `conformance placement`.
 * @param {import('../types/placement.js').PlacementModel} model
 */
export async function placementReport(model) {
  const [osd, bucket, pg] = [model.osds.get(0), model.buckets.get('a'), model.pgs[1]];
  const { pool } = pg;
  const result = await model.whatIf({
    out: [7], reweights: { 3: 0.5 }, rules: { ec: 'two' }, mapped: new Map([[pg.id, pg.crush]]),
    acting: { '1.1': [2] }, crush: ['reweight osd.3 1'],
  });
  const assessment = await model.assess({ script: 'osd out 7' }, true);
  const upmaps = new Map([['1.0', [0, 1]]]);
  const [review] = await model.reviewFixes([{ script: 'osd in 0', kind: 'OUT', restoresIo: true, upmaps }], true);
  const { needs } = pool;
  const newOsds = [{ size: 9, crushWeight: 1.5, location: { host: 'b' } }];
  const runbook = { host: 'a', variables: { osdId: '7' }, prompts: true };
  const preview = await model.preview({ script: 'osd down 7', input: Uint8Array.of(1), newOsds, osdUsage: true, ...runbook });
  const [move] = result.moves;
  return JSON.stringify({
    model: [model.epoch, model.isComplete],
    osd: osd && [osd.isUp, osd.isIn, osd.reweight, osd.crushWeight, osd.deviceClass, osd.location.host, osd.size, osd.used, osd.projected],
    bucket: bucket && [bucket.type, bucket.crushWeight, bucket.osds],
    pool: [pool.id, pool.size, pool.minSize, pool.dataShards, pool.isErasure, pool.rule, model.pools.get('other')?.unsupported],
    pg: [pg.id, pg.state, pg.shardBytes, pg.crush, pg.up, pg.acting, pg.isMoving],
    targets: model.pgs.map((each) => each.mapped.map((_, position) => each.targets(position))),
    planned: [model.pgs[0].canMove(1, 1), model.pgs[0].canMove(1, 1, [3, 2, 4, 5])],
    assessment: [assessment.verdict, model.statisticsError, model.nearfullRatio, model.backfillfullRatio, model.fullRatio],
    review: [review.isAccepted, review.effect, review.remedy, review.shouldRetry, review.movesData, review.bytesMoved, review.risks],
    needs: needs && [
      needs.canRebuild, needs.levels[0].maxShards, needs.levels[0].weights, needs.shortage?.deviceClass, needs.shortage?.excluded,
    ],
    preview: [
      preview.complete, preview.bytesCancelled, preview.reasons[0].remedy, preview.steps[0].isSimulated,
      preview.after.free, preview.after.space[0].usableBalanced, preview.after.failures[0].stoppedPgs,
      preview.steps[0].meaning, preview.osdUsage && preview.osdUsage[0].isUp,
    ],
    copies: model.pgs.slice(0, 3).map((each) => [each.servesIo, each.copies]),
    usage: osd && [
      osd.fixed, osd.undeleted, osd.pgCount, osd.undeletedPgs, osd.maxPgs, osd.isDrained, pg.objectsToCopy,
      pool.free, result.free.get('ec'),
    ],
    result: [
      [move.pg, move.source, move.target, move.bytes], result.movedBytes, result.projected.get(0), result.mapped.get('1.0'),
      result.droppedUpmaps.get('1.1'), result.refused.get('1.2'), result.inactive, result.commands,
    ],
  });
}
