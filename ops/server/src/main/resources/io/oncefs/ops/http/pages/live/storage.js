// Defines the panels about what is stored, and under which rules.

async function sumUsage(previous, onProgress) {
  const sums = ['files', 'trash', 'snapshots'].map(key => ({key, files: 0, directories: 0, bytes: 0, exact: true}));
  let after = 0;
  do {
    const page = await get(`/v1/usage?after=${after}`);
    for (const sum of sums) {
      for (const field of ['files', 'directories', 'bytes']) sum[field] += page[sum.key][field];
      sum.exact &&= page[sum.key].exact;
    }
    after = page.next;
    onProgress(`${counted(sums[0].files, 'file')} counted so far`);
  } while (after);
  return {items: sums};
}

const totalsPanel = new Panel({
  id: 'totals',
  title: 'Stored data',
  // Counting takes one request for every few thousand files, so a large cluster is counted less often.
  source: new Source(sumUsage, {pauseFactor: 20}),
  head: ['Kind', 'Files', 'Directories', 'Size before replication'],
  row: each => [capitalized(each.key), numberCell(each.files), numberCell(each.directories),
    {number: each.bytes, text: exactSize(each)}],
  summary: ([{exact, bytes, files}]) => `${exact ? '' : 'at least '}${size(bytes)} in ${counted(files, 'file')}`,
});

// Returns the cells of a quota's names and bytes. A limit is full if it has no room for a new name or chunk.
function quotaCells(quota) {
  const CHUNK_BYTES_MIN = 64 << 10;
  const cell = (used, limit, needed, format) =>
      shareCell(used, limit, format, used + needed > limit ? 'bad' : used >= ALMOST_FULL * limit ? 'warn' : '');
  return [cell(quota.names, quota.maxNames, 1, count), cell(quota.bytes, quota.maxBytes, CHUNK_BYTES_MIN, size)];
}

const quotasPanel = new Panel({
  id: 'quotas',
  codes: /QUOTA_FULL$/,
  title: 'Quotas',
  source: new Source(() => getList('quotas')),
  command: 'oncefs quota ls',
  head: ['Directory', 'Names', 'Bytes'],
  row: each => [pathCell(each.path), ...quotaCells(each)],
  summary: all => counted(all.length, 'directory', 'directories'),
  problem(quota) {
    const [names, bytes] = quotaCells(quota);
    const full = [names.level === 'bad' && `${names.text} names`, bytes.level === 'bad' && bytes.text].filter(Boolean);
    return full.length > 0 && {
      title: 'Quota full',
      // The health reports full quotas itself.
      isCoveredBy: ({code, message}) => code.endsWith('QUOTA_FULL') && message.includes(`quota of ${quota.path} is`),
      message: `${quota.path} uses ${full.join(' and ')}`,
      fix: 'raise the quota, or delete files that are not locked; see oncefs quota set --help',
    };
  },
});

const getLocks = query => getList('locks', query);

const locksPanel = new Panel({
  id: 'locks',
  title: 'Locks',
  source: new Source(() => getLocks({})),
  command: 'oncefs lock ls',
  head: ['Directory', 'Minimum age', 'Fixed age', 'Hold'],
  row: each => [pathCell(each.path), numberCell(each.minAgeMs || null, duration),
    numberCell(each.fixedAgeMs || null, duration), each.hold ? 'yes' : 'no'],
  summary: all => counted(all.length, 'directory', 'directories'),
});

const retentionsPanel = new Panel({
  id: 'retentions',
  title: 'Retentions',
  source: new Source(() => getList('retentions', {})),
  command: 'oncefs retention ls',
  head: ['Path', 'Maximum age', 'Maximum size of a file', 'Emptied files'],
  row: each => [pathCell(each.path), numberCell(each.maxAgeMs || null, duration), sizeCell(each.maxBytes || null),
    each.deletesEmptied ? 'deleted' : 'kept'],
  summary: all => counted(all.length, 'path'),
});

const snapshotsPanel = new Panel({
  id: 'snapshots',
  title: 'Snapshots',
  source: new Source(() => getList('snapshots')),
  command: 'oncefs snapshot ls',
  head: ['Snapshot', 'Source', 'Created', 'State'],
  row: each => [pathCell(each.path), pathCell(each.source), numberCell(each.createdMs, time),
    each.complete ? 'complete' : 'being created'],
  summary: all => counted(all.length, 'snapshot'),
});

const tiersSource = new Source(() => get('/v1/tiers'));
const TIER_HEAD = ['Chunks', 'Logical size', 'Stored size', 'Disk space saved', 'Backlog'];
const tierCells = tier =>
    [numberCell(tier.chunks), ...[tier.logicalBytes, tier.storedBytes, tier.savedBytes, tier.backlog].map(sizeCell)];

const tiersPanel = new Panel({
  id: 'tiers',
  codes: /^TIER_KEEPS_OBJECTS/,
  title: 'Tiers',
  source: tiersSource,
  items: ({tiers}) => tiers.filter(each => !each.code),
  head: ['Tier', 'Bucket', ...TIER_HEAD, 'Damaged', 'Error'],
  row: each => [each.name, each.url, ...tierCells(each), faultCount('bad', each.damaged), errorCell(each.error)],
  summary: all => `${size(total(all, 'logicalBytes'))} in ${counted(all.length, 'tier')}`,
});

const codesPanel = new Panel({
  id: 'codes',
  title: 'Erasure codes',
  source: tiersSource,
  items: ({tiers}) => tiers.filter(each => each.code),
  head: ['Code', ...TIER_HEAD, 'Degraded stripes', 'Unreadable stripes', 'Error'],
  row: each => [each.name, ...tierCells(each), each.degraded < 0 ? null : faultCount('warn', each.degraded),
    faultCount('bad', each.damaged), errorCell(each.error)],
  summary: all => `${size(total(all, 'logicalBytes'))} in ${counted(all.length, 'code')}`,
});

const policiesPanel = new Panel({
  id: 'policies',
  title: 'Storage policies',
  source: new Source(() => getList('policies')),
  command: 'oncefs policy ls',
  head: ['Path', 'Tier', 'After', 'Compressed', 'Key'],
  row: each => [pathCell(each.path), each.tier, each.tier === 'replicated' ? null : numberCell(each.afterMs, duration),
    each.compress ? 'yes' : 'no', each.key],
  summary: all => counted(all.length, 'path'),
});

const keysPanel = new Panel({
  id: 'keys',
  codes: /^KEY_/,
  title: 'Keys',
  source: tiersSource,
  items: ({keys}) => keys,
  head: ['Key', 'Version', 'State', 'Chunks', 'Error'],
  row: each => [each.name, numberCell(each.version), each.state, numberCell(each.chunks), errorCell(each.error)],
  summary: all => counted(new Set(all.map(each => each.name)).size, 'key'),
});

const STORAGE_PANELS =
    [totalsPanel, quotasPanel, locksPanel, retentionsPanel, snapshotsPanel, tiersPanel, codesPanel, policiesPanel,
      keysPanel];
